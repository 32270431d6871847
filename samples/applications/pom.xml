<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.fluxkeeper</groupId>
    <artifactId>fluxkeeper-samples</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>fluxkeeper-samples-applications</artifactId>
  <name>Fluxkeeper Samples: Applications</name>
  <description>Builds applications that know nothing of this project but its coordinates, and runs them</description>

  <properties>
    <!-- The nested builds take a minute, so only .ci/run asks for them. -->
    <applications.skip>true</applications.skip>
    <skipITs>${applications.skip}</skipITs>
    <!-- .ci/long also builds starter-boot-4. -->
    <applications.starters>starter-boot-3</applications.starters>
    <!-- Must match the versions in the applications' POMs. -->
    <spring-boot.version>3.5.16</spring-boot.version>
    <spring-boot-4.version>4.2.1</spring-boot-4.version>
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
      <artifactId>fluxkeeper-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <!-- This module only publishes the starter for the applications. -->
        <exclusion>
          <groupId>org.springframework.boot</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-samples-processes</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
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
      <!-- Installs the published artifacts into an empty repository, and builds each application against that
           repository. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-invoker-plugin</artifactId>
        <version>${maven-invoker-plugin.version}</version>
        <configuration>
          <skipInstallation>${skipITs}</skipInstallation>
          <skipInvocation>${skipITs}</skipInvocation>
          <localRepositoryPath>${project.build.directory}/repository</localRepositoryPath>
          <!-- Listed here so that these artifacts are downloaded only once, not in every build. -->
          <extraArtifacts>
            <extraArtifact>com.h2database:h2:2.3.232:jar</extraArtifact>
            <extraArtifact>io.netty:netty-bom:4.1.142.Final:pom</extraArtifact>
            <extraArtifact>org.springframework.boot:spring-boot-dependencies:${spring-boot.version}:pom</extraArtifact>
            <extraArtifact>org.springframework.boot:spring-boot-starter-webflux:${spring-boot.version}:jar</extraArtifact>
            <extraArtifact>org.springframework.boot:spring-boot-starter-rsocket:${spring-boot.version}:jar</extraArtifact>
            <extraArtifact>org.springframework.boot:spring-boot-dependencies:${spring-boot-4.version}:pom</extraArtifact>
            <extraArtifact>org.springframework.boot:spring-boot-starter-webflux:${spring-boot-4.version}:jar</extraArtifact>
            <extraArtifact>org.springframework.boot:spring-boot-starter-rsocket:${spring-boot-4.version}:jar</extraArtifact>
            <!-- Gradle's metadata. Unlike "mvn install", this plugin leaves out the attachments of dependencies. -->
            <extraArtifact>io.fluxkeeper:fluxkeeper-api:${project.version}:module</extraArtifact>
            <extraArtifact>io.fluxkeeper:fluxkeeper-core:${project.version}:module</extraArtifact>
            <extraArtifact>io.fluxkeeper:fluxkeeper-link:${project.version}:module</extraArtifact>
            <extraArtifact>io.fluxkeeper:fluxkeeper-client:${project.version}:module</extraArtifact>
            <extraArtifact>io.fluxkeeper:fluxkeeper-server:${project.version}:module</extraArtifact>
            <extraArtifact>io.fluxkeeper:fluxkeeper-spring-boot-starter:${project.version}:module</extraArtifact>
          </extraArtifacts>
          <projectsDirectory>${project.basedir}</projectsDirectory>
          <pomIncludes>
            <pomInclude>plain/pom.xml</pomInclude>
            <pomInclude>embedded/pom.xml</pomInclude>
            <pomInclude>netty-4.1/pom.xml</pomInclude>
            <pomInclude>spring-boot/pom.xml</pomInclude>
            <pomInclude>${applications.starters}/pom.xml</pomInclude>
          </pomIncludes>
          <cloneProjectsTo>${project.build.directory}/applications</cloneProjectsTo>
          <settingsFile>settings.xml</settingsFile>
          <goals>
            <goal>org.apache.maven.plugins:maven-compiler-plugin:${maven-compiler-plugin.version}:compile</goal>
            <goal>org.apache.maven.plugins:maven-dependency-plugin:${maven-dependency-plugin.version}:build-classpath</goal>
          </goals>
          <properties>
            <aether.offline.protocols>file</aether.offline.protocols>
            <mdep.outputFile>target/classpath</mdep.outputFile>
          </properties>
          <parallelThreads>2</parallelThreads>
          <mavenOpts>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</mavenOpts>
          <streamLogsOnFailures>true</streamLogsOnFailures>
        </configuration>
        <executions>
          <execution>
            <id>build-applications</id>
            <goals>
              <goal>install</goal>
              <goal>run</goal>
            </goals>
            <phase>pre-integration-test</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>src/test/java/**/*.java</include>
              <include>plain/src/main/java/**/*.java</include>
              <include>embedded/src/main/java/**/*.java</include>
              <include>spring-boot/src/main/java/**/*.java</include>
              <include>starter-boot-3/src/main/java/**/*.java</include>
            </includes>
          </java>
          <pom>
            <includes>
              <include>pom.xml</include>
              <include>plain/pom.xml</include>
              <include>embedded/pom.xml</include>
              <include>netty-4.1/pom.xml</include>
              <include>spring-boot/pom.xml</include>
              <include>starter-boot-*/pom.xml</include>
            </includes>
          </pom>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
