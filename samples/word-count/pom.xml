<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.fluxkeeper</groupId>
    <artifactId>fluxkeeper-samples</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>fluxkeeper-word-count</artifactId>
  <name>Fluxkeeper Word Count</name>

  <properties>
    <shade.jarName>word-count.jar</shade.jarName>
    <shade.mainClass>io.fluxkeeper.samples.wordcount.WordCount</shade.mainClass>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-samples-processes</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
