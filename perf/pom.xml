<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.hearsay</groupId>
        <artifactId>hearsay-parent</artifactId>
        <version>1.0.0</version>
    </parent>
    <artifactId>hearsay-perf</artifactId>
    <name>Hearsay benchmarks</name>
    <description>Benchmarks of Hearsay and comparisons with other systems; not published.</description>

    <properties>
        <hearsay.module>io.hearsay.perf</hearsay.module>
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.install.skip>true</maven.install.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <maven.source.skip>true</maven.source.skip>
        <!-- The stress profile overrides these properties to generate the jcstress runners. -->
        <perf.test.classes>test-classes</perf.test.classes>
        <perf.test.processing>none</perf.test.processing>
    </properties>

    <dependencies>
        <!-- The benchmarks derive their keys from passphrases. -->
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcprov-jdk18on</artifactId>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay</artifactId>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-system-tests</artifactId>
            <version>${project.version}</version>
        </dependency>
        <!-- These three make this module the last one of a build, so that nothing runs beside a benchmark. -->
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-examples</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-chat-example</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-spring-example</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>org.openjdk.jmh</groupId>
            <artifactId>jmh-core</artifactId>
        </dependency>
        <!-- Record latencies and write the results. -->
        <dependency>
            <groupId>org.hdrhistogram</groupId>
            <artifactId>HdrHistogram</artifactId>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.jr</groupId>
            <artifactId>jackson-jr-objects</artifactId>
        </dependency>
        <!-- Every system uses it for the flood of JSON. -->
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <version>${jackson3.version}</version>
        </dependency>
        <!-- For engines with a journal. -->
        <dependency>
            <groupId>net.openhft</groupId>
            <artifactId>chronicle-bytes</artifactId>
            <scope>runtime</scope>
        </dependency>
        <!-- The baseline systems. -->
        <dependency>
            <groupId>io.aeron</groupId>
            <artifactId>aeron-driver</artifactId>
        </dependency>
        <dependency>
            <groupId>org.jgroups</groupId>
            <artifactId>jgroups</artifactId>
        </dependency>
        <dependency>
            <groupId>com.hazelcast</groupId>
            <artifactId>hazelcast</artifactId>
            <version>${hazelcast.version}</version>
        </dependency>
        <dependency>
            <groupId>io.nats</groupId>
            <artifactId>jnats</artifactId>
            <version>${jnats.version}</version>
            <exclusions>
                <!-- Only authentication needs this edition of Bouncy Castle, whose classes conflict with ours. -->
                <exclusion>
                    <groupId>org.bouncycastle</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>

        <!-- The scale benchmarks run on the simulator and use test fixtures. -->
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-core</artifactId>
            <type>${hearsay.fixtures.type}</type>
            <scope>compile</scope>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay</artifactId>
            <type>${hearsay.fixtures.type}</type>
            <scope>compile</scope>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-test</artifactId>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-simnet</artifactId>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-simnet</artifactId>
            <type>${hearsay.fixtures.type}</type>
            <scope>compile</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-nop</artifactId>
            <scope>runtime</scope>
        </dependency>
        <!-- Must be declared after JMH, which needs the newer version of jopt-simple. -->
        <dependency>
            <groupId>org.openjdk.jcstress</groupId>
            <artifactId>jcstress-core</artifactId>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-runtime</artifactId>
            <type>${hearsay.fixtures.type}</type>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <testOutputDirectory>${project.build.directory}/${perf.test.classes}</testOutputDirectory>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration>
                            <annotationProcessorPaths combine.children="append">
                                <path>
                                    <groupId>org.openjdk.jmh</groupId>
                                    <artifactId>jmh-generator-annprocess</artifactId>
                                    <version>${jmh.version}</version>
                                </path>
                            </annotationProcessorPaths>
                        </configuration>
                    </execution>
                    <execution>
                        <id>default-testCompile</id>
                        <configuration>
                            <proc>${perf.test.processing}</proc>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <systemPropertyVariables>
                        <!-- Tests do not measure time, so they can run while another JMH process does. -->
                        <jmh.ignoreLock>true</jmh.ignoreLock>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>slow-tests</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>java</goal>
                        </goals>
                        <configuration>
                            <skip>${skipTests}</skip>
                            <mainClass>io.hearsay.perf.reports.SlowTestReport</mainClass>
                            <classpathScope>test</classpathScope>
                            <arguments>
                                <argument>${hearsay.root}</argument>
                                <argument>${maven.build.timestamp}</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- Without test classes there is no report of slow tests. -->
            <id>no-test-classes</id>
            <activation>
                <property>
                    <name>maven.test.skip</name>
                    <value>true</value>
                </property>
            </activation>
            <properties>
                <skipTests>true</skipTests>
            </properties>
        </profile>
        <profile>
            <!-- mvn -q -Prun,bench runs every benchmark once, which takes several minutes. -Dbench=Protection selects
                 benchmarks by name. -->
            <id>bench</id>
            <properties>
                <bench>short</bench>
                <bench.options/>
                <bench.jvm/>
                <bench.java>${java.home}/bin/java</bench.java>
                <bench.flags>${hearsay.jvm.flags}</bench.flags>
                <bench.main>-classpath %classpath io.hearsay.perf.Benchmarks</bench.main>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>bench</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <executable>${bench.java}</executable>
                                    <workingDirectory>${hearsay.root}</workingDirectory>
                                    <classpathScope>runtime</classpathScope>
                                    <!-- JMH starts its forks with the flags that this JVM has. -->
                                    <commandlineArgs>
                                        ${bench.flags} ${bench.jvm} ${bench.main} "${bench}" ${bench.options}
                                    </commandlineArgs>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- mvn -q -Prun,stress -Dstress.mode=quick -Dstress.test=Ring runs the matching XxxStress classes in
                 forked JVMs. The reports are in target/stress/*/index.html. -->
            <id>stress</id>
            <properties>
                <stress.mode>quick</stress.mode>
                <stress.test>.*</stress.test>
                <stress.options/>
                <stress.main>-classpath %classpath io.hearsay.perf.stress.StressRunner</stress.main>
                <!-- A separate directory keeps the generated classes out of other builds. -->
                <perf.test.classes>stress-classes</perf.test.classes>
                <perf.test.processing/>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>default-testCompile</id>
                                <configuration>
                                    <annotationProcessorPaths>
                                        <path>
                                            <groupId>org.openjdk.jcstress</groupId>
                                            <artifactId>jcstress-core</artifactId>
                                            <version>${jcstress.version}</version>
                                        </path>
                                    </annotationProcessorPaths>
                                    <generatedTestSourcesDirectory>
                                        ${project.build.directory}/generated-stress-sources
                                    </generatedTestSourcesDirectory>
                                    <!-- Generated code has warnings. Builds without this profile lint the
                                         handwritten code. -->
                                    <compilerArgs combine.self="override">
                                        <arg>-Xlint:none</arg>
                                    </compilerArgs>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>stress</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <executable>${java.home}/bin/java</executable>
                                    <workingDirectory>${project.build.directory}</workingDirectory>
                                    <classpathScope>test</classpathScope>
                                    <commandlineArgs>
                                        ${hearsay.jvm.flags} ${stress.main} ${stress.mode} "${stress.test}" stress
                                        -jvmArgsPrepend "${hearsay.jvm.flags}" ${stress.options}
                                    </commandlineArgs>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
