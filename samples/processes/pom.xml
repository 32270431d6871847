<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.fluxkeeper</groupId>
    <artifactId>fluxkeeper-samples</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>fluxkeeper-samples-processes</artifactId>
  <name>Fluxkeeper Samples: Processes</name>
  <description>Starts peers as child processes, for the other samples</description>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
