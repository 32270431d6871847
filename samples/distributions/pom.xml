<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <!-- Third-party systems as published. This POM has no parent, so that each system keeps its own library versions. -->
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.fluxkeeper</groupId>
  <artifactId>fluxkeeper-samples-distributions</artifactId>
  <version>0.8.0</version>
  <packaging>pom</packaging>
  <name>Fluxkeeper Samples: Distributions</name>
  <description>Puts the jars of each system into the target of its module</description>

  <modules>
    <module>kafka</module>
    <module>hdfs</module>
    <module>zookeeper</module>
    <module>flink</module>
    <module>solr</module>
    <module>hbase</module>
  </modules>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>jars</id>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/jars</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
