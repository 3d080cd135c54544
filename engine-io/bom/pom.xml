<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
    <modelVersion>4.0.0</modelVersion>
    <!-- The root POM inherits from this BOM, so importing the BOM does not import the build's other dependency
         versions. -->
    <groupId>io.hearsay</groupId>
    <artifactId>hearsay-bom</artifactId>
    <version>1.1.0</version>
    <packaging>pom</packaging>
    <name>Hearsay BOM</name>
    <description>Versions of Hearsay's artifacts and of the libraries that some features need.</description>
    <!-- This is a placeholder until the project has a public repository. -->
    <url>https://hearsay.invalid/hearsay</url>

    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
            <distribution>repo</distribution>
        </license>
    </licenses>
    <developers>
        <developer>
            <name>The Hearsay maintainers</name>
            <url>${project.url}</url>
        </developer>
    </developers>
    <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
        <connection>scm:git:${project.url}.git</connection>
        <url>${project.url}</url>
    </scm>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-cache</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-monitoring</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-hibernate</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-aeron</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-core</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-crypto</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-runtime</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-cli</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-simnet</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-test</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.hearsay</groupId>
                <artifactId>hearsay-spring-boot-starter</artifactId>
                <version>${project.version}</version>
            </dependency>
            <!-- Required for passphrases and certificates. -->
            <dependency>
                <groupId>org.bouncycastle</groupId>
                <artifactId>bcprov-jdk18on</artifactId>
                <version>1.87</version>
            </dependency>
            <!-- Required for the journal. The exclusions are unused and account for 90% of its size. -->
            <dependency>
                <groupId>net.openhft</groupId>
                <artifactId>chronicle-bytes</artifactId>
                <version>2026.5</version>
                <exclusions>
                    <exclusion>
                        <groupId>net.openhft</groupId>
                        <artifactId>chronicle-analytics</artifactId>
                    </exclusion>
                    <exclusion>
                        <groupId>net.java.dev.jna</groupId>
                        <artifactId>*</artifactId>
                    </exclusion>
                    <exclusion>
                        <groupId>com.github.jnr</groupId>
                        <artifactId>*</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <profiles>
        <profile>
            <id>release</id>
            <distributionManagement>
                <repository>
                    <id>staging</id>
                    <url>file://${maven.multiModuleProjectDirectory}/target/staging</url>
                </repository>
            </distributionManagement>
        </profile>
    </profiles>
</project>
