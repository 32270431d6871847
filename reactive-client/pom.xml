<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.fluxkeeper</groupId>
    <artifactId>fluxkeeper</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>fluxkeeper-client</artifactId>
  <name>Fluxkeeper Client</name>
  <description>The reactive client and its recipes</description>

  <properties>
    <module.name>io.fluxkeeper.client</module.name>
    <javadoc.api>**/client/*.java,**/recipe/*.java,**/barrier/*.java,**/config/*.java,**/leader/*.java,**/lock/*.java,**/member/*.java,**/partition/*.java,**/queue/*.java,**/task/*.java</javadoc.api>
    <!-- Unit tests here run without the C2 compiler, which would cost a third more CPU time than it saves. Only
         simulations and password hashing benefit from it. -->
    <test.forks>2</test.forks>
    <maven.test.dependency.excludes>io.projectreactor.tools:blockhound-junit-platform</maven.test.dependency.excludes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-api</artifactId>
    </dependency>
    <!-- The default codec finds these modules, which map Optional, and Instant, Duration and the other java.time types. -->
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jdk8</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jsr310</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-link</artifactId>
    </dependency>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.netty</groupId>
      <artifactId>reactor-netty-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rsocket</groupId>
      <artifactId>rsocket-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rsocket</groupId>
      <artifactId>rsocket-transport-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>

    <!-- Needed only by applications that use RecipeMetrics. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <!-- Needed only by applications that give the client an observation registry. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-observation</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>

    <!-- Declares every Netty jar in use, including transitive ones, so that an application gets them all from one
         release line: ours if it manages no versions, or else the line of its BOM. Lists only artifacts that exist in
         both Netty 4.1 and 4.2. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-resolver</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-resolver-dns</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-dns</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-unix-common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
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
      <!-- Publishes the test classes for the command line's tests. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-kit</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/PipelineScript*</include>
                <include>**/ClientLeaks*</include>
                <include>META-INF/services/*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The allowed dependencies. Every application that uses the client inherits them, so add one only
           deliberately. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>nothing-needless</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>An application that uses the client would get this jar too. If the client cannot do without it, add it to the list in reactive-client/pom.xml; otherwise make it optional.</message>
                  <excludes>
                    <exclude>*:*:*:*:compile</exclude>
                    <exclude>*:*:*:*:runtime</exclude>
                  </excludes>
                  <includes>
                    <include>io.fluxkeeper:fluxkeeper-api</include>
                    <include>io.fluxkeeper:fluxkeeper-link</include>
                    <include>io.projectreactor:reactor-core</include>
                    <include>org.reactivestreams:reactive-streams</include>
                    <include>io.projectreactor.netty:reactor-netty-core</include>
                    <include>io.rsocket:rsocket-core</include>
                    <include>io.rsocket:rsocket-transport-netty</include>
                    <include>io.netty:netty-buffer</include>
                    <include>io.netty:netty-codec-base</include>
                    <include>io.netty:netty-codec-dns</include>
                    <include>io.netty:netty-common</include>
                    <include>io.netty:netty-handler</include>
                    <include>io.netty:netty-resolver</include>
                    <include>io.netty:netty-resolver-dns</include>
                    <include>io.netty:netty-transport</include>
                    <include>io.netty:netty-transport-classes-epoll</include>
                    <include>io.netty:netty-transport-native-epoll</include>
                    <include>io.netty:netty-transport-native-unix-common</include>
                    <!-- Unused, but part of Reactor Netty, which the application may use too. -->
                    <include>io.netty:netty-handler-proxy</include>
                    <include>io.netty:netty-codec-socks</include>
                    <include>io.netty:netty-codec-http</include>
                    <include>io.netty:netty-codec-compression</include>
                    <include>io.netty:netty-resolver-dns-classes-macos</include>
                    <include>io.netty:netty-resolver-dns-native-macos</include>
                    <include>com.fasterxml.jackson.core:*</include>
                    <include>com.fasterxml.jackson.datatype:jackson-datatype-jdk8</include>
                    <include>com.fasterxml.jackson.datatype:jackson-datatype-jsr310</include>
                    <include>com.fasterxml.jackson.dataformat:jackson-dataformat-cbor</include>
                    <include>org.jspecify:jspecify</include>
                    <include>org.slf4j:slf4j-api</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
