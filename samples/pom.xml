<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.fluxkeeper</groupId>
    <artifactId>fluxkeeper</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>fluxkeeper-samples</artifactId>
  <packaging>pom</packaging>
  <name>Fluxkeeper Samples</name>

  <modules>
    <module>processes</module>
    <module>quickstart</module>
    <module>word-count</module>
    <module>applications</module>
    <module>benchmark</module>
  </modules>

  <!-- The samples are not published. -->
  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
  </properties>

  <profiles>
    <!-- These samples download Spring, so a build with -DskipTests omits them. -->
    <profile>
      <id>live-config</id>
      <activation>
        <property>
          <name>!skipTests</name>
        </property>
      </activation>
      <modules>
        <module>live-config</module>
        <module>spring-boot</module>
      </modules>
    </profile>
    <!-- This sample downloads the Kotlin compiler, so it is built only on request. -->
    <profile>
      <id>kotlin</id>
      <modules>
        <module>kotlin</module>
      </modules>
    </profile>
    <!-- Real systems running on Fluxkeeper. Their jars take hundreds of megabytes, so they are built only on
         request. -->
    <profile>
      <id>systems</id>
      <modules>
        <module>distributions</module>
        <module>systems</module>
        <module>kafka</module>
        <module>hdfs</module>
        <module>flink</module>
        <module>solr</module>
        <module>hbase</module>
      </modules>
    </profile>
  </profiles>
</project>
