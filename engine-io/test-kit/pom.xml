<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.hearsay</groupId>
        <artifactId>hearsay-parent</artifactId>
        <version>1.0.0-rc2</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>hearsay-test</artifactId>
    <name>Hearsay test kit</name>
    <description>A simulated cluster in virtual time for testing applications that use Hearsay.</description>

    <properties>
        <hearsay.module>io.hearsay.test</hearsay.module>
        <!-- Simulations run long enough to need the optimizing compiler. With its default inlining, it spends as much
             time compiling the duty cycle as a run of 30 seeds spends executing it. -->
        <hearsay.test.flags>
            -XX:+UseSerialGC -XX:MaxInlineLevel=4 -XX:FreqInlineSize=50 -XX:InlineSmallCode=500
        </hearsay.test.flags>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay</artifactId>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <version>${jspecify.version}</version>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-simnet</artifactId>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-core</artifactId>
            <type>${hearsay.fixtures.type}</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay</artifactId>
            <type>${hearsay.fixtures.type}</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <version>${jackson3.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
        </dependency>
        <dependency>
            <groupId>net.openhft</groupId>
            <artifactId>chronicle-bytes</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcprov-jdk18on</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-nop</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.github.ben-manes.caffeine</groupId>
            <artifactId>caffeine</artifactId>
            <version>${caffeine.version}</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <!-- The fault tests in the perf module use the checkers. -->
                    <execution>
                        <id>test-fixtures</id>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- mvn -q -Pswarm -Dswarm.minutes=10: random fault scenarios from new seeds -->
            <id>swarm</id>
            <properties>
                <swarm.minutes>5</swarm.minutes>
                <!-- 0 derives the first seed from the clock. -->
                <swarm.seed>0</swarm.seed>
                <!-- The number of seeds to run. 0 runs for swarm.minutes instead. -->
                <swarm.count>0</swarm.count>
                <!-- If true, every scenario uses certificates instead of only some. -->
                <swarm.certificates>false</swarm.certificates>
                <!-- A commit whose totals for the same seeds are printed for comparison. -->
                <swarm.baseline></swarm.baseline>
                <swarm.main>-classpath %classpath io.hearsay.internal.sim.swarm.Swarm</swarm.main>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>swarm</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <executable>${java.home}/bin/java</executable>
                                    <workingDirectory>${hearsay.root}</workingDirectory>
                                    <classpathScope>test</classpathScope>
                                    <commandlineArgs>
                                        ${hearsay.jvm.flags} ${hearsay.test.flags} -ea
                                        -Dswarm.certificates=${swarm.certificates}
                                        ${swarm.main} ${swarm.minutes} ${swarm.seed} ${swarm.count} ${swarm.baseline}
                                    </commandlineArgs>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
            <!-- The other modules finish building before the swarm starts, so they do not take its CPU time. -->
            <dependencies>
                <dependency>
                    <groupId>io.hearsay</groupId>
                    <artifactId>hearsay-cli</artifactId>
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
            </dependencies>
        </profile>
    </profiles>
</project>
