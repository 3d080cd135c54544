<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.hearsay</groupId>
        <artifactId>hearsay-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>hearsay-test</artifactId>
    <name>Hearsay test kit</name>
    <description>Tests of services that use Hearsay, on a simulated cluster in virtual time.</description>

    <properties>
        <hearsay.module>io.hearsay.test</hearsay.module>
        <!-- Simulations run long enough to need the optimizing compiler. -->
        <hearsay.test.flags>-XX:+UseSerialGC</hearsay.test.flags>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay</artifactId>
        </dependency>
        <!-- The simulated network. What is used of it goes into the jar, so nobody else needs this. -->
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-core</artifactId>
            <type>test-jar</type>
            <scope>compile</scope>
            <optional>true</optional>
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
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- The jar has all that its users need. -->
                        <id>jar</id>
                        <phase>integration-test</phase>
                        <goals>
                            <goal>test</goal>
                        </goals>
                        <configuration>
                            <classesDirectory>${project.build.directory}/${project.build.finalName}.jar</classesDirectory>
                            <classpathDependencyExcludes>
                                <classpathDependencyExclude>io.hearsay:hearsay-core:test-jar:tests</classpathDependencyExclude>
                            </classpathDependencyExcludes>
                            <includes>
                                <include>**/LimitServiceTest.java</include>
                            </includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <phase>package</phase>
                        <goals>
                            <goal>shade</goal>
                        </goals>
                        <configuration>
                            <createDependencyReducedPom>false</createDependencyReducedPom>
                            <minimizeJar>true</minimizeJar>
                            <artifactSet>
                                <includes>
                                    <include>io.hearsay:hearsay-core:tests</include>
                                </includes>
                            </artifactSet>
                            <filters>
                                <filter>
                                    <artifact>io.hearsay:hearsay-core:tests</artifact>
                                    <excludes>
                                        <exclude>META-INF/**</exclude>
                                        <exclude>**/package-info.class</exclude>
                                        <exclude>**/*Inputs/**</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                        </configuration>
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
                <!-- 0 = from the clock -->
                <swarm.seed>0</swarm.seed>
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
                                        ${hearsay.jvm.flags} ${hearsay.journal.flags} -XX:+UseSerialGC -ea
                                        ${swarm.main} ${swarm.minutes} ${swarm.seed}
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
