<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <!-- The address, the licence, and the versions that users get, too. -->
    <parent>
        <groupId>io.hearsay</groupId>
        <artifactId>hearsay-bom</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>engine-io/bom/pom.xml</relativePath>
    </parent>
    <artifactId>hearsay-parent</artifactId>
    <packaging>pom</packaging>
    <name>Hearsay</name>
    <description>A gossip engine for the JVM: messages from any node to every node, without a broker.</description>

    <modules>
        <module>engine-core</module>
        <module>engine-crypto</module>
        <module>engine-io</module>
        <!-- What stands on the API, each in a folder of its own below engine-io. -->
        <module>engine-io/aeron</module>
        <module>engine-io/bom</module>
        <module>engine-io/test-kit</module>
        <module>engine-io/spring-boot-starter</module>
    </modules>

    <properties>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
        <maven.compiler.release>17</maven.compiler.release>

        <!-- What the JVM must open: hearsay.exports; what it may open, so that several datagrams leave with one call to
             the kernel: hearsay.opens. Declared once: tests, demo and benchmarks take hearsay.jvm.flags, an executable
             jar takes the rest into its manifest. hearsay.jvm.version.flags is what only newer JDKs understand. -->
        <hearsay.exports>java.base/jdk.internal.misc</hearsay.exports>
        <hearsay.opens>java.base/sun.nio.ch</hearsay.opens>
        <hearsay.jvm.version.flags></hearsay.jvm.version.flags>
        <!-- The same for the command line's own libraries, in the manifest of hearsay.jar alone: who embeds an engine or
             attaches to one never needs them. -->
        <hearsay.tool.exports>${hearsay.exports} java.base/jdk.internal.ref java.base/sun.nio.ch</hearsay.tool.exports>
        <hearsay.tool.opens>${hearsay.opens} java.base/java.lang.reflect</hearsay.tool.opens>
        <hearsay.jvm.flags>
            --add-exports ${hearsay.exports}=ALL-UNNAMED --add-opens ${hearsay.opens}=ALL-UNNAMED
            ${hearsay.jvm.version.flags}
        </hearsay.jvm.flags>

        <!-- What chronicle-bytes needs besides to map a journal. -->
        <hearsay.journal.flags>
            --add-exports java.base/sun.nio.ch=ALL-UNNAMED --add-exports java.base/jdk.internal.ref=ALL-UNNAMED
            --add-opens java.base/java.lang.reflect=ALL-UNNAMED
        </hearsay.journal.flags>

        <!-- Where the build's own files are, whichever module is built. -->
        <hearsay.root>${maven.multiModuleProjectDirectory}</hearsay.root>
        <!-- When a module without public packages makes the empty javadoc jar that Maven Central asks for. -->
        <hearsay.internal.phase>none</hearsay.internal.phase>
        <!-- Checkstyle, forbidden calls and enforcer rules; not the tests. -->
        <hearsay.checks.skip>false</hearsay.checks.skip>
        <!-- Tests with this tag run in the profile "long". -->
        <hearsay.excluded.groups>long</hearsay.excluded.groups>
        <hearsay.test.long>false</hearsay.test.long>
        <!-- Most tests are over before the optimizing compiler has paid off; the profile "long" has it. -->
        <hearsay.test.flags>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</hearsay.test.flags>
        <checkstyle.skip>${hearsay.checks.skip}</checkstyle.skip>
        <enforcer.skip>${hearsay.checks.skip}</enforcer.skip>
        <forbiddenapis.skip>${hearsay.checks.skip}</forbiddenapis.skip>

        <agrona.version>2.6.0</agrona.version>
        <aeron.version>1.51.0</aeron.version>
        <jcstress.version>0.16</jcstress.version>
        <jmh.version>1.37</jmh.version>
        <junit.version>6.1.3</junit.version>
        <picocli.version>4.7.7</picocli.version>
        <prometheus.version>1.8.0</prometheus.version>
        <archunit.version>1.5.0</archunit.version>
        <jazzer.version>0.30.0</jazzer.version>
        <slf4j.version>2.0.17</slf4j.version>
        <spring-boot.version>4.2.0</spring-boot.version>
        <hdrhistogram.version>2.2.2</hdrhistogram.version>
        <h2.version>2.3.232</h2.version>
        <jackson-jr.version>2.21.2</jackson-jr.version>
        <jgroups.version>5.5.7.Final</jgroups.version>
        <!-- Newer ones have no parent POM on Central. -->
        <scalecube-cluster.version>2.7.7</scalecube-cluster.version>

        <checkstyle.version>12.3.1</checkstyle.version>
        <checkstyle-plugin.version>3.6.0</checkstyle-plugin.version>
        <clean-plugin.version>3.5.0</clean-plugin.version>
        <compiler-plugin.version>3.14.1</compiler-plugin.version>
        <deploy-plugin.version>3.1.4</deploy-plugin.version>
        <enforcer-plugin.version>3.6.2</enforcer-plugin.version>
        <exec-plugin.version>3.6.2</exec-plugin.version>
        <forbiddenapis-plugin.version>3.10</forbiddenapis-plugin.version>
        <install-plugin.version>3.1.4</install-plugin.version>
        <jar-plugin.version>3.5.0</jar-plugin.version>
        <javadoc-plugin.version>3.12.0</javadoc-plugin.version>
        <resources-plugin.version>3.4.0</resources-plugin.version>
        <shade-plugin.version>3.6.1</shade-plugin.version>
        <site-plugin.version>3.21.0</site-plugin.version>
        <source-plugin.version>3.3.1</source-plugin.version>
        <surefire-plugin.version>3.5.4</surefire-plugin.version>
    </properties>

    <dependencyManagement>
        <dependencies>
            <!-- The simulated network and what else tests share. -->
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-core</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
                <scope>test</scope>
            </dependency>
            <!-- Engines and processes for tests. -->
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
                <scope>test</scope>
            </dependency>

            <!-- Newer than the one that Aeron asks for. -->
            <dependency>
                <groupId>org.agrona</groupId>
                <artifactId>agrona</artifactId>
                <version>${agrona.version}</version>
            </dependency>
            <dependency>
                <groupId>io.aeron</groupId>
                <artifactId>aeron-client</artifactId>
                <version>${aeron.version}</version>
            </dependency>
            <dependency>
                <groupId>io.aeron</groupId>
                <artifactId>aeron-driver</artifactId>
                <version>${aeron.version}</version>
            </dependency>
            <dependency>
                <groupId>io.aeron</groupId>
                <artifactId>aeron-archive</artifactId>
                <version>${aeron.version}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.openjdk.jmh</groupId>
                <artifactId>jmh-core</artifactId>
                <version>${jmh.version}</version>
            </dependency>
            <dependency>
                <groupId>org.openjdk.jmh</groupId>
                <artifactId>jmh-generator-annprocess</artifactId>
                <version>${jmh.version}</version>
            </dependency>

            <!-- Without what generated its own results, which nobody else needs or can get, and without JNA, by
                 which it would pin threads to processors: the operating system's scheduler does. -->
            <dependency>
                <groupId>org.openjdk.jcstress</groupId>
                <artifactId>jcstress-core</artifactId>
                <version>${jcstress.version}</version>
                <scope>test</scope>
                <exclusions>
                    <exclusion>
                        <groupId>org.openjdk.jcstress</groupId>
                        <artifactId>jcstress-result-gen</artifactId>
                    </exclusion>
                    <exclusion>
                        <groupId>net.java.dev.jna</groupId>
                        <artifactId>*</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>

            <!-- For the load rig alone: what it records with, and the systems that it compares with. -->
            <dependency>
                <groupId>org.hdrhistogram</groupId>
                <artifactId>HdrHistogram</artifactId>
                <version>${hdrhistogram.version}</version>
            </dependency>
            <dependency>
                <groupId>com.h2database</groupId>
                <artifactId>h2</artifactId>
                <version>${h2.version}</version>
            </dependency>
            <dependency>
                <groupId>com.fasterxml.jackson.jr</groupId>
                <artifactId>jackson-jr-objects</artifactId>
                <version>${jackson-jr.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jgroups</groupId>
                <artifactId>jgroups</artifactId>
                <version>${jgroups.version}</version>
            </dependency>
            <dependency>
                <groupId>io.scalecube</groupId>
                <artifactId>scalecube-cluster</artifactId>
                <version>${scalecube-cluster.version}</version>
            </dependency>
            <dependency>
                <groupId>io.scalecube</groupId>
                <artifactId>scalecube-transport-netty</artifactId>
                <version>${scalecube-cluster.version}</version>
            </dependency>

            <!-- For the command line alone. -->
            <dependency>
                <groupId>info.picocli</groupId>
                <artifactId>picocli</artifactId>
                <version>${picocli.version}</version>
            </dependency>
            <!-- Without the formats in Protobuf, which are nine tenths of it. -->
            <dependency>
                <groupId>io.prometheus</groupId>
                <artifactId>prometheus-metrics-exporter-httpserver</artifactId>
                <version>${prometheus.version}</version>
                <exclusions>
                    <exclusion>
                        <groupId>io.prometheus</groupId>
                        <artifactId>prometheus-metrics-exposition-formats</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>

            <dependency>
                <groupId>org.junit.jupiter</groupId>
                <artifactId>junit-jupiter</artifactId>
                <version>${junit.version}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>com.tngtech.archunit</groupId>
                <artifactId>archunit</artifactId>
                <version>${archunit.version}</version>
                <scope>test</scope>
            </dependency>
            <!-- The JUnit that it asks for is too old; the one above does. -->
            <dependency>
                <groupId>com.code-intelligence</groupId>
                <artifactId>jazzer-junit</artifactId>
                <version>${jazzer.version}</version>
                <scope>test</scope>
                <exclusions>
                    <exclusion>
                        <groupId>org.junit.jupiter</groupId>
                        <artifactId>*</artifactId>
                    </exclusion>
                    <exclusion>
                        <groupId>org.junit.platform</groupId>
                        <artifactId>*</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
            <!-- ArchUnit and some systems that the load rig compares with log through SLF4J; this keeps them silent. -->
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-api</artifactId>
                <version>${slf4j.version}</version>
            </dependency>
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-nop</artifactId>
                <version>${slf4j.version}</version>
                <scope>test</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <!-- The licence goes into every jar from one place. -->
        <resources>
            <resource>
                <directory>src/main/resources</directory>
            </resource>
            <resource>
                <directory>${hearsay.root}/.build</directory>
                <includes>
                    <include>LICENSE</include>
                </includes>
                <targetPath>META-INF</targetPath>
            </resource>
        </resources>
        <testResources>
            <testResource>
                <directory>src/test/resources</directory>
            </testResource>
            <testResource>
                <directory>${hearsay.root}/.build</directory>
                <includes>
                    <include>LICENSE</include>
                </includes>
                <targetPath>META-INF</targetPath>
            </testResource>
        </testResources>

        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-checkstyle-plugin</artifactId>
                    <version>${checkstyle-plugin.version}</version>
                    <dependencies>
                        <dependency>
                            <groupId>com.puppycrawl.tools</groupId>
                            <artifactId>checkstyle</artifactId>
                            <version>${checkstyle.version}</version>
                        </dependency>
                    </dependencies>
                    <configuration>
                        <configLocation>${hearsay.root}/.build/checkstyle.xml</configLocation>
                        <includeTestSourceDirectory>true</includeTestSourceDirectory>
                        <includeResources>false</includeResources>
                        <includeTestResources>false</includeTestResources>
                        <excludeGeneratedSources>true</excludeGeneratedSources>
                        <consoleOutput>false</consoleOutput>
                        <violationSeverity>warning</violationSeverity>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>${clean-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>${compiler-plugin.version}</version>
                    <configuration>
                        <showWarnings>true</showWarnings>
                        <compilerArgs>
                            <arg>-Xlint:all</arg>
                            <arg>-Werror</arg>
                        </compilerArgs>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>${deploy-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-enforcer-plugin</artifactId>
                    <version>${enforcer-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>${install-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>${jar-plugin.version}</version>
                    <configuration>
                        <archive>
                            <manifest>
                                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                            </manifest>
                            <manifestEntries>
                                <Automatic-Module-Name>${hearsay.module}</Automatic-Module-Name>
                                <Add-Exports>${hearsay.exports}</Add-Exports>
                                <Add-Opens>${hearsay.opens}</Add-Opens>
                            </manifestEntries>
                        </archive>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-javadoc-plugin</artifactId>
                    <version>${javadoc-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>${resources-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-shade-plugin</artifactId>
                    <version>${shade-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-site-plugin</artifactId>
                    <version>${site-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-source-plugin</artifactId>
                    <version>${source-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <version>${surefire-plugin.version}</version>
                    <configuration>
                        <argLine>${hearsay.jvm.flags} ${hearsay.journal.flags} ${hearsay.test.flags}</argLine>
                        <trimStackTrace>false</trimStackTrace>
                        <forkCount>2</forkCount>
                        <excludedGroups>${hearsay.excluded.groups}</excludedGroups>
                        <systemPropertyVariables>
                            <!-- For tests that repeat the same more often then. -->
                            <hearsay.test.long>${hearsay.test.long}</hearsay.test.long>
                        </systemPropertyVariables>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.codehaus.mojo</groupId>
                    <artifactId>exec-maven-plugin</artifactId>
                    <version>${exec-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>de.thetaphi</groupId>
                    <artifactId>forbiddenapis</artifactId>
                    <version>${forbiddenapis-plugin.version}</version>
                    <configuration>
                        <failOnUnsupportedJava>true</failOnUnsupportedJava>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>

        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <executions>
                    <execution>
                        <id>tools</id>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireMavenVersion>
                                    <version>[3.8.7,)</version>
                                </requireMavenVersion>
                                <requireJavaVersion>
                                    <version>[17,)</version>
                                </requireJavaVersion>
                                <requirePluginVersions/>
                                <banDuplicatePomDependencyVersions/>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-source-plugin</artifactId>
                <executions>
                    <execution>
                        <id>sources</id>
                        <goals>
                            <goal>jar-no-fork</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-checkstyle-plugin</artifactId>
                <executions>
                    <execution>
                        <id>format</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>check</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>de.thetaphi</groupId>
                <artifactId>forbiddenapis</artifactId>
                <executions>
                    <execution>
                        <id>tests-wait-for-nothing-but-conditions</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>testCheck</goal>
                        </goals>
                        <configuration>
                            <signaturesFiles>
                                <signaturesFile>${hearsay.root}/.build/forbidden-apis-tests.txt</signaturesFile>
                            </signaturesFiles>
                            <excludes>
                                <!-- The one place that waits. -->
                                <exclude>io/hearsay/internal/core/testing/Await.class</exclude>
                                <!-- Not a test: a program that runs for as long as it is given. -->
                                <exclude>io/hearsay/internal/sim/swarm/Swarm.class</exclude>
                                <!-- Nor is the demo. -->
                                <exclude>io/hearsay/internal/demo/**</exclude>
                            </excludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>newer-jdk</id>
            <activation>
                <jdk>[23,)</jdk>
            </activation>
            <properties>
                <hearsay.jvm.version.flags>--sun-misc-unsafe-memory-access=allow</hearsay.jvm.version.flags>
            </properties>
        </profile>
        <!-- mvn install -Dquick: the libraries, without tests, checks and benchmarks -->
        <profile>
            <id>quick</id>
            <activation>
                <property>
                    <name>quick</name>
                </property>
            </activation>
            <properties>
                <skipTests>true</skipTests>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
        </profile>
        <profile>
            <id>perf</id>
            <activation>
                <property>
                    <name>!quick</name>
                </property>
            </activation>
            <modules>
                <module>perf</module>
            </modules>
        </profile>
        <!-- Builds without tests and checks; engine-io has a profile of the same name that then runs the demo; so with
             the next one and the bridge to Aeron. -->
        <profile>
            <id>demo</id>
            <properties>
                <skipTests>true</skipTests>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <defaultGoal>verify</defaultGoal>
            </build>
        </profile>
        <profile>
            <id>demo-aeron</id>
            <properties>
                <skipTests>true</skipTests>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <defaultGoal>verify</defaultGoal>
            </build>
        </profile>
        <!-- The same for the test kit, whose profile of this name then runs random fault scenarios. -->
        <profile>
            <id>swarm</id>
            <properties>
                <skipTests>true</skipTests>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <defaultGoal>verify</defaultGoal>
            </build>
        </profile>
        <!-- mvn -Prelease deploy: also the javadoc, of the public packages alone. -->
        <profile>
            <id>release</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>javadoc</id>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                                <configuration>
                                    <excludePackageNames>io.hearsay.internal.*</excludePackageNames>
                                    <doclint>all,-missing</doclint>
                                    <failOnWarnings>true</failOnWarnings>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-jar-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>no-javadoc</id>
                                <phase>${hearsay.internal.phase}</phase>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                                <configuration>
                                    <classifier>javadoc</classifier>
                                    <classesDirectory>${hearsay.root}/.build</classesDirectory>
                                    <includes>
                                        <include>LICENSE</include>
                                    </includes>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- mvn -Plong verify: also the tests that take long and seldom find anything that the others miss -->
        <profile>
            <id>long</id>
            <properties>
                <hearsay.excluded.groups/>
                <hearsay.test.flags/>
                <hearsay.test.long>true</hearsay.test.long>
            </properties>
        </profile>
        <!-- mvn -Pfuzz test: each fuzz target (a class XxxFuzzer) in a JVM of its own for so many seconds, or until it
             finds something; fuzz.target takes one of them by its name. -->
        <profile>
            <id>fuzz</id>
            <properties>
                <fuzz.seconds>60</fuzz.seconds>
                <fuzz.target>*Fuzzer</fuzz.target>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <includes>
                                <include>**/${fuzz.target}.java</include>
                            </includes>
                            <reuseForks>false</reuseForks>
                            <!-- Many short lives of an agent: a collector with threads of its own is several times slower. -->
                            <argLine>${hearsay.jvm.flags} ${hearsay.journal.flags} -XX:+UseSerialGC -Xmx1g</argLine>
                            <environmentVariables>
                                <JAZZER_FUZZ>1</JAZZER_FUZZ>
                            </environmentVariables>
                            <systemPropertyVariables>
                                <jazzer.max_duration>${fuzz.seconds}s</jazzer.max_duration>
                                <jazzer.instrument>io.hearsay.internal.core.**,io.hearsay.internal.crypto.**,io.hearsay.**</jazzer.instrument>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- The same for perf, whose profile of this name then runs the stress tests. -->
        <profile>
            <id>stress</id>
            <properties>
                <skipTests>true</skipTests>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <defaultGoal>verify</defaultGoal>
            </build>
        </profile>
        <!-- The same for perf, whose profile of this name then runs the benchmarks. -->
        <profile>
            <id>bench</id>
            <properties>
                <skipTests>true</skipTests>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <defaultGoal>verify</defaultGoal>
            </build>
        </profile>
    </profiles>
</project>
