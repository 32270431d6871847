<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.fluxkeeper</groupId>
    <artifactId>fluxkeeper</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>fluxkeeper-cli</artifactId>
  <name>Fluxkeeper Command Line</name>
  <description>The command line client</description>

  <properties>
    <module.name>io.fluxkeeper.client.cli</module.name>
    <javadoc.api>**/cli/Cli.java,**/cli/Main.java,**/cli/package-info.java</javadoc.api>
    <!-- Earlier releases built the jar at this path, and scripts rely on it. -->
    <shade.jarName>../../target/fluxkeeper-cli.jar</shade.jarName>
    <shade.mainClass>io.fluxkeeper.client.cli.Main</shade.mainClass>
    <test.forks>2</test.forks>
    <maven.test.dependency.excludes>io.projectreactor.tools:blockhound-junit-platform</maven.test.dependency.excludes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-client</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-reader</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- The tests set ACLs with it. -->
    <dependency>
      <groupId>net.java.dev.jna</groupId>
      <artifactId>jna</artifactId>
      <version>${jna.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <!-- Needed to compile, because the client's method signatures refer to it. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-observation</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-client</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>buildnumber-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>license-texts</id>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <outputDirectory>${project.build.directory}/licenses</outputDirectory>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.fluxkeeper</excludeGroupIds>
              <includes>META-INF/LICENSE*,META-INF/NOTICE*,META-INF/*-LICENSE,META-INF/license/**</includes>
              <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
              <stripVersion>true</stripVersion>
              <stripType>true</stripType>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
