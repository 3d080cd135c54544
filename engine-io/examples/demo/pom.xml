<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.hearsay</groupId>
        <artifactId>hearsay-parent</artifactId>
        <version>1.1.0</version>
        <relativePath>../../../pom.xml</relativePath>
    </parent>
    <artifactId>hearsay-demo</artifactId>
    <name>Hearsay demo</name>
    <description>Five nodes that transfer a file over a lossy network. This module is not published.</description>

    <properties>
        <hearsay.module>io.hearsay.demo</hearsay.module>
        <hearsay.test.forks>1</hearsay.test.forks>
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.install.skip>true</maven.install.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <maven.source.skip>true</maven.source.skip>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay</artifactId>
        </dependency>
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcprov-jdk18on</artifactId>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-core</artifactId>
            <type>${hearsay.fixtures.type}</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.hearsay</groupId>
            <artifactId>hearsay-runtime</artifactId>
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
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <!-- mvn -q -Pdemo runs the demo in a separate JVM. -->
            <id>demo</id>
            <properties>
                <demo.input>${hearsay.root}/engine-core/PROTOCOL.md</demo.input>
                <demo.nodes>5</demo.nodes>
                <demo.loss>5</demo.loss>
                <demo.transport>udp</demo.transport>
                <demo.repeat>1</demo.repeat>
                <demo.timeout>45</demo.timeout>
                <demo.size>-Ddemo.nodes=${demo.nodes} -Ddemo.repeat=${demo.repeat} -Ddemo.timeout=${demo.timeout}</demo.size>
                <demo.network>-Ddemo.loss=${demo.loss} -Ddemo.transport=${demo.transport}</demo.network>
                <demo.properties>"-Ddemo.input=${demo.input}" ${demo.size} ${demo.network}</demo.properties>
                <demo.logging>-Djava.util.logging.config.file="${project.basedir}/../logging.properties"</demo.logging>
                <demo.main>-classpath %classpath io.hearsay.examples.demo.Demo</demo.main>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>demo</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <executable>${java.home}/bin/java</executable>
                                    <workingDirectory>${hearsay.root}</workingDirectory>
                                    <classpathScope>runtime</classpathScope>
                                    <commandlineArgs>
                                        ${hearsay.jvm.flags} ${demo.logging} ${demo.properties} ${demo.main}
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
