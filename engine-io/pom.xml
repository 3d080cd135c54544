<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.hearsay</groupId>
        <artifactId>hearsay-parent</artifactId>
        <version>1.1.0</version>
    </parent>
    <artifactId>hearsay-io</artifactId>
    <packaging>pom</packaging>
    <name>Hearsay I/O modules</name>
    <description>Lists the modules that connect the protocol to machines and applications; not published.</description>

    <properties>
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.install.skip>true</maven.install.skip>
        <!-- The CLI writes and deletes target/hearsay.jar, and may be built before this POM. -->
        <maven.clean.skip>true</maven.clean.skip>
    </properties>

    <modules>
        <module>bom</module>
        <module>runtime</module>
        <module>api</module>
        <module>examples/demo</module>
    </modules>

    <profiles>
        <profile>
            <id>default</id>
            <activation>
                <activeByDefault>true</activeByDefault>
            </activation>
            <modules>
                <module>integrations/cache</module>
                <module>integrations/monitoring</module>
                <module>integrations/spring-boot-starter</module>
                <module>integrations/hibernate</module>
                <module>integrations/aeron</module>
                <module>cli</module>
                <module>test-kit</module>
                <module>examples</module>
                <module>examples/chat</module>
                <module>examples/spring</module>
                <module>system-tests</module>
            </modules>
        </profile>
        <!-- Disables the default profile, so that the demo builds only the modules that it needs. -->
        <profile>
            <id>demo</id>
        </profile>
    </profiles>
</project>
