<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <!-- The BOM declares the project URL, the license and the dependency versions that users inherit. -->
    <parent>
        <groupId>io.hearsay</groupId>
        <artifactId>hearsay-bom</artifactId>
        <version>1.1.0</version>
        <relativePath>engine-io/bom/pom.xml</relativePath>
    </parent>
    <artifactId>hearsay-parent</artifactId>
    <packaging>pom</packaging>
    <name>Hearsay</name>
    <description>Reliable broadcast, replicated tables and cluster membership for the JVM, without a broker.</description>

    <modules>
        <module>engine-core</module>
        <module>engine-core/simnet</module>
        <module>engine-crypto</module>
        <module>engine-io</module>
    </modules>

    <properties>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
        <maven.compiler.release>25</maven.compiler.release>

        <!-- Agrona requires hearsay.exports. hearsay.opens is optional and enables UDP segmentation offload. Tests,
             demos and benchmarks use hearsay.jvm.flags, and jars declare the same packages in their manifests. -->
        <hearsay.exports>java.base/jdk.internal.misc</hearsay.exports>
        <hearsay.opens>java.base/sun.nio.ch</hearsay.opens>
        <hearsay.jvm.flags>
            --add-exports ${hearsay.exports}=ALL-UNNAMED --add-opens ${hearsay.opens}=ALL-UNNAMED
            --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED
        </hearsay.jvm.flags>

        <!-- The commit of the last release. CI compares the API with it, tests a rolling upgrade from it, and
             requires @NullMarked in every main source file that it does not have. -->
        <hearsay.baseline>3b442d1b4</hearsay.baseline>
        <!-- The repository root, regardless of which module is being built. -->
        <hearsay.root>${maven.multiModuleProjectDirectory}</hearsay.root>
        <!-- Modules without public packages set this phase to build the empty Javadoc jar that a release requires. -->
        <hearsay.internal.phase>none</hearsay.internal.phase>
        <!-- Javadoc runs on the class path, unless a module has public packages and a module declaration. -->
        <hearsay.javadoc.classpath>true</hearsay.javadoc.classpath>
        <!-- The dependency type of shared test fixtures. The "quick" profile builds no test jars and overrides it. -->
        <hearsay.fixtures.type>test-jar</hearsay.fixtures.type>
        <!-- Skips Checkstyle, the forbidden-API check and the enforcer rules, but not the tests. -->
        <hearsay.checks.skip>false</hearsay.checks.skip>
        <!-- The profile "ci" adds the tests that are tagged "ci", and the profile "long" runs all tests. -->
        <hearsay.excluded.groups>long,ci</hearsay.excluded.groups>
        <!-- Skips the test runs that have nothing for the default tier, so that they start no JVM. -->
        <hearsay.ci.skip>true</hearsay.ci.skip>
        <hearsay.test.long>false</hearsay.test.long>
        <!-- Most tests finish before the optimizing compiler pays off. The "long" profile enables it. -->
        <hearsay.test.flags>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=256m</hearsay.test.flags>
        <!-- The number of test JVMs per module. Small modules use one, because they build beside other modules. -->
        <hearsay.test.forks>2</hearsay.test.forks>
        <!-- The "coverage" profile sets this property to the JaCoCo agent. -->
        <hearsay.test.agent/>
        <checkstyle.skip>${hearsay.checks.skip}</checkstyle.skip>
        <enforcer.skip>${hearsay.checks.skip}</enforcer.skip>
        <forbiddenapis.skip>${hearsay.checks.skip}</forbiddenapis.skip>

        <!-- The library must also compile with the minimum version, which JvmFlags states. -->
        <agrona.version>2.7.2</agrona.version>
        <aeron.version>1.54.4</aeron.version>
        <!-- Only a test of the bridge uses the archive. -->
        <aeron-archive.version>1.51.0</aeron-archive.version>
        <jacoco.version>0.8.16</jacoco.version>
        <japicmp.version>1.1.0</japicmp.version>
        <jcstress.version>0.16</jcstress.version>
        <jmh.version>1.37</jmh.version>
        <junit.version>6.1.3</junit.version>
        <picocli.version>4.7.7</picocli.version>
        <postgresql.version>42.7.15</postgresql.version>
        <prometheus.version>1.10.0</prometheus.version>
        <archunit.version>1.5.1</archunit.version>
        <jazzer.version>0.30.0</jazzer.version>
        <slf4j.version>2.0.20</slf4j.version>
        <spring-boot.version>4.2.1</spring-boot.version>
        <spring-boot3.version>3.5.16</spring-boot3.version>
        <hdrhistogram.version>2.2.2</hdrhistogram.version>
        <caffeine.version>3.3.1</caffeine.version>
        <guava.version>33.8.0-jre</guava.version>
        <jackson2.version>2.23.1</jackson2.version>
        <jackson3.version>3.3.1</jackson3.version>
        <jspecify.version>1.0.1</jspecify.version>
        <kotlin.version>2.5.0</kotlin.version>
        <h2.version>2.6.260</h2.version>
        <hibernate.version>7.4.18.Final</hibernate.version>
        <hazelcast.version>5.7.0</hazelcast.version>
        <jnats.version>2.27.0</jnats.version>
        <jgroups.version>5.5.9.Final</jgroups.version>

        <errorprone.version>2.54.0</errorprone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <checkstyle.version>14.6.0</checkstyle.version>
        <checkstyle-plugin.version>3.6.0</checkstyle-plugin.version>
        <clean-plugin.version>3.5.0</clean-plugin.version>
        <compiler-plugin.version>3.16.0</compiler-plugin.version>
        <deploy-plugin.version>3.2.0</deploy-plugin.version>
        <enforcer-plugin.version>3.8.0</enforcer-plugin.version>
        <exec-plugin.version>3.8.1</exec-plugin.version>
        <forbiddenapis-plugin.version>3.11</forbiddenapis-plugin.version>
        <install-plugin.version>3.2.0</install-plugin.version>
        <jar-plugin.version>3.5.1</jar-plugin.version>
        <javadoc-plugin.version>3.12.0</javadoc-plugin.version>
        <resources-plugin.version>3.5.0</resources-plugin.version>
        <shade-plugin.version>3.6.2</shade-plugin.version>
        <site-plugin.version>3.22.0</site-plugin.version>
        <source-plugin.version>3.5.0</source-plugin.version>
        <surefire-plugin.version>3.7.0</surefire-plugin.version>
    </properties>

    <dependencyManagement>
        <dependencies>
            <!-- Fixtures that the tests of several modules share. -->
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-runtime</artifactId>
                <version>${project.version}</version>
                <type>${hearsay.fixtures.type}</type>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-core</artifactId>
                <version>${project.version}</version>
                <type>${hearsay.fixtures.type}</type>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-simnet</artifactId>
                <version>${project.version}</version>
                <type>${hearsay.fixtures.type}</type>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay</artifactId>
                <version>${project.version}</version>
                <type>${hearsay.fixtures.type}</type>
                <scope>test</scope>
            </dependency>

            <!-- Overrides the older version that Aeron depends on. -->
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
                <version>${aeron-archive.version}</version>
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

            <!-- Excludes an unpublished code generator, and JNA, which jcstress only uses for CPU affinity. -->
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

            <!-- Dependencies of the benchmarks, the examples and the CLI. -->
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
                <version>${jackson2.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jgroups</groupId>
                <artifactId>jgroups</artifactId>
                <version>${jgroups.version}</version>
            </dependency>

            <dependency>
                <groupId>info.picocli</groupId>
                <artifactId>picocli</artifactId>
                <version>${picocli.version}</version>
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
            <!-- Excludes Jazzer's older JUnit version. -->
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
            <!-- ArchUnit and some benchmark baselines log through SLF4J. The no-op provider silences them. -->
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

    <!-- Every module can use @NullMarked, @Nullable and @GuardedBy. They are not needed at run time. -->
    <dependencies>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <version>${jspecify.version}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
            <version>${errorprone.version}</version>
            <scope>provided</scope>
        </dependency>
    </dependencies>

    <build>
        <!-- Adds the license to every jar. -->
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
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>${clean-plugin.version}</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>${compiler-plugin.version}</version>
                    <configuration>
                        <showWarnings>true</showWarnings>
                        <!-- Tests are compiled on the class path, because modules share their test fixtures. -->
                        <useModulePath>false</useModulePath>
                        <compilerArgs>
                            <!-- Exported types mention annotations that are optional, and therefore not required
                                 transitively. No annotation processor claims these annotations. -->
                            <arg>-Xlint:all,-exports,-processing</arg>
                            <arg>-Werror</arg>
                            <!-- Linking each concatenation at its first use would lengthen a node's startup. -->
                            <arg>-XDstringConcat=inline</arg>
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
                        <argLine>
                            ${hearsay.jvm.flags} ${hearsay.test.flags} @{hearsay.test.agent}
                        </argLine>
                        <useModulePath>false</useModulePath>
                        <!-- With -am, -Dtest=NAME also visits the modules that do not have the test. -->
                        <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
                        <trimStackTrace>false</trimStackTrace>
                        <forkCount>${hearsay.test.forks}</forkCount>
                        <excludedGroups>${hearsay.excluded.groups}</excludedGroups>
                        <systemPropertyVariables>
                            <!-- Randomized tests run more iterations in the "long" profile. -->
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
                                    <version>[3.10,)</version>
                                </requireMavenVersion>
                                <requireJavaVersion>
                                    <version>[25,)</version>
                                </requireJavaVersion>
                                <requirePluginVersions/>
                                <banDuplicatePomDependencyVersions/>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>de.thetaphi</groupId>
                <artifactId>forbiddenapis</artifactId>
                <executions>
                    <execution>
                        <id>tests-are-deterministic</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>testCheck</goal>
                        </goals>
                        <configuration>
                            <signaturesFiles>
                                <signaturesFile>${hearsay.root}/.build/forbidden-apis-tests.txt</signaturesFile>
                            </signaturesFiles>
                            <excludes>
                                <!-- Await implements waiting for all other tests. -->
                                <exclude>io/hearsay/internal/core/testing/Await.class</exclude>
                                <!-- TestCa seeds the SecureRandom that the JDK's key generators require. -->
                                <exclude>io/hearsay/internal/core/testing/TestCa.class</exclude>
                                <!-- Swarm is a program with a time budget, not a test. -->
                                <exclude>io/hearsay/system/swarm/Swarm.class</exclude>
                                <!-- The fault tests run in real time, and record when each event occurs. -->
                                <exclude>io/hearsay/system/faults/RealTime.class</exclude>
                            </excludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Any other profile in this file disables this one, and must list perf if it needs the benchmarks. -->
        <profile>
            <id>default</id>
            <activation>
                <activeByDefault>true</activeByDefault>
            </activation>
            <modules>
                <module>perf</module>
            </modules>
        </profile>
        <!-- mvn -q -Pdemo compiles the library and runs the demo. -->
        <profile>
            <id>demo</id>
            <properties>
                <maven.test.skip>true</maven.test.skip>
                <hearsay.fixtures.type>pom</hearsay.fixtures.type>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <defaultGoal>verify</defaultGoal>
            </build>
        </profile>
        <!-- mvn -q -Prun,NAME builds without tests and checks, and runs the program of a module's profile: bench,
             stress, swarm, faults, upgrade, api, chat, example, example-spring or demo-aeron. -->
        <profile>
            <id>run</id>
            <modules>
                <module>perf</module>
            </modules>
            <properties>
                <skipTests>true</skipTests>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <defaultGoal>verify</defaultGoal>
            </build>
        </profile>
        <!-- mvn install -Dquick builds the libraries and their source jars, without tests, checks and benchmarks. -->
        <profile>
            <id>quick</id>
            <activation>
                <property>
                    <name>quick</name>
                </property>
            </activation>
            <properties>
                <maven.test.skip>true</maven.test.skip>
                <!-- Maven resolves test dependencies even if tests are skipped, so point them at the POMs. -->
                <hearsay.fixtures.type>pom</hearsay.fixtures.type>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <plugins>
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
                </plugins>
            </build>
        </profile>
        <!-- mvn -Prelease -Dquick deploy writes the libraries with their sources and Javadoc, and without test jars,
             to the staging repository in target/staging. -->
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
                                    <legacyMode>${hearsay.javadoc.classpath}</legacyMode>
                                    <doclint>all</doclint>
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
        <!-- mvn test -Dtest=NAME also finds the tests that are tagged "ci". The profile "long" overrides this one. -->
        <profile>
            <id>selected-tests</id>
            <activation>
                <property>
                    <name>test</name>
                </property>
            </activation>
            <modules>
                <module>perf</module>
            </modules>
            <properties>
                <hearsay.excluded.groups>long</hearsay.excluded.groups>
                <hearsay.ci.skip>false</hearsay.ci.skip>
            </properties>
        </profile>
        <!-- mvn -Pci verify also runs Checkstyle, the null and lock checks, the Kotlin and JPA tests, and the tests
             that are tagged "ci". -->
        <profile>
            <id>ci</id>
            <modules>
                <module>.build</module>
                <module>engine-io/jpa-tests</module>
                <module>engine-io/kotlin-tests</module>
                <module>perf</module>
            </modules>
            <properties>
                <hearsay.excluded.groups>long</hearsay.excluded.groups>
                <hearsay.ci.skip>false</hearsay.ci.skip>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-clean-plugin</artifactId>
                        <executions>
                            <!-- Forces a compilation, because classes of a build without this profile are unchecked. -->
                            <execution>
                                <id>recompile</id>
                                <phase>initialize</phase>
                                <goals>
                                    <goal>clean</goal>
                                </goals>
                                <configuration>
                                    <excludeDefaultDirectories>true</excludeDefaultDirectories>
                                    <filesets>
                                        <fileset>
                                            <directory>${project.build.outputDirectory}</directory>
                                            <includes>
                                                <include>**/*.class</include>
                                            </includes>
                                        </fileset>
                                    </filesets>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <executions>
                            <!-- Error Prone also needs the compiler packages that .mvn/jvm.config exports. -->
                            <execution>
                                <id>default-compile</id>
                                <configuration>
                                    <compilerArgs combine.children="append">
                                        <arg>-XDcompilePolicy=simple</arg>
                                        <arg>--should-stop=ifError=FLOW</arg>
                                        <!-- UnannotatedSubPackages ignores the @NullMarked of a package, so that only
                                             the classes that have the annotation themselves are checked. -->
                                        <arg>-Xplugin:ErrorProne -XepDisableAllChecks -Xep:GuardedBy:ERROR -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:UnannotatedSubPackages=io.hearsay -XepOpt:NullAway:AcknowledgeRestrictiveAnnotations=true -XepOpt:NullAway:AssertsEnabled=true</arg>
                                    </compilerArgs>
                                    <annotationProcessorPaths>
                                        <path>
                                            <groupId>com.google.errorprone</groupId>
                                            <artifactId>error_prone_core</artifactId>
                                            <version>${errorprone.version}</version>
                                        </path>
                                        <path>
                                            <groupId>com.uber.nullaway</groupId>
                                            <artifactId>nullaway</artifactId>
                                            <version>${nullaway.version}</version>
                                        </path>
                                    </annotationProcessorPaths>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- mvn -Pcoverage writes the coverage of the tests to target/coverage. -->
        <profile>
            <id>coverage</id>
            <properties>
                <hearsay.excluded.groups>long</hearsay.excluded.groups>
                <hearsay.ci.skip>false</hearsay.ci.skip>
                <hearsay.checks.skip>true</hearsay.checks.skip>
            </properties>
            <build>
                <!-- The agent appends to its file, so the data of earlier builds must be deleted. -->
                <defaultGoal>clean verify</defaultGoal>
                <plugins>
                    <plugin>
                        <groupId>org.jacoco</groupId>
                        <artifactId>jacoco-maven-plugin</artifactId>
                        <version>${jacoco.version}</version>
                        <executions>
                            <execution>
                                <goals>
                                    <goal>prepare-agent</goal>
                                </goals>
                                <configuration>
                                    <propertyName>hearsay.test.agent</propertyName>
                                    <includes>
                                        <include>io.hearsay.*</include>
                                    </includes>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- mvn -Plong verify runs all tests, including the sweeps and soak tests. -->
        <profile>
            <id>long</id>
            <modules>
                <module>perf</module>
            </modules>
            <properties>
                <hearsay.excluded.groups/>
                <hearsay.ci.skip>false</hearsay.ci.skip>
                <hearsay.test.flags/>
                <hearsay.test.long>true</hearsay.test.long>
            </properties>
        </profile>
        <!-- mvn -Pfuzz test runs each XxxFuzzer class in a separate JVM for fuzz.seconds, or until it finds a
             failure. Set fuzz.target to run one class. -->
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
                            <!-- Fuzzers create many short-lived agents, which is several times slower with a
                                 concurrent collector. -->
                            <argLine>${hearsay.jvm.flags} -XX:+UseSerialGC -Xmx1g</argLine>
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
    </profiles>
</project>
