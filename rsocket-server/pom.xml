<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.fluxkeeper</groupId>
    <artifactId>fluxkeeper</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>fluxkeeper-server</artifactId>
  <name>Fluxkeeper Server</name>
  <description>The server, which speaks RSocket</description>

  <properties>
    <javadoc.api>**/server/*.java,**/config/*.java,**/testing/**/*.java</javadoc.api>
    <shade.jarName>fluxkeeper-server.jar</shade.jarName>
    <shade.mainClass>io.fluxkeeper.server.Main</shade.mainClass>
    <test.forks>2</test.forks>
    <maven.test.dependency.excludes>io.projectreactor.tools:blockhound-junit-platform</maven.test.dependency.excludes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-link</artifactId>
    </dependency>
    <!-- The admin pages query other peers as a client does. -->
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-client</artifactId>
    </dependency>
    <!-- Builds the command line first, since the archive contains its jar. -->
    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-cli</artifactId>
      <scope>test</scope>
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
      <groupId>io.projectreactor.netty</groupId>
      <artifactId>reactor-netty-http</artifactId>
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
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-observation</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- For io.fluxkeeper.testing alone; whoever uses that has JUnit. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <optional>true</optional>
    </dependency>

    <!-- Every jar of Netty that is used, also by others: so an application without any management of versions gets them
         from one line, and one whose BOM has another line gets all of them from that. Only names that both 4.1 and 4.2
         have. -->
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
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http2</artifactId>
    </dependency>

    <dependency>
      <groupId>io.fluxkeeper</groupId>
      <artifactId>fluxkeeper-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- These two write ZooKeeper's files for the tests of the import. -->
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
<plugin><groupId>org.codehaus.mojo</groupId><artifactId>buildnumber-maven-plugin</artifactId></plugin>
<plugin><groupId>org.codehaus.mojo</groupId><artifactId>license-maven-plugin</artifactId></plugin>
<plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><executions><execution><id>license-texts</id><goals><goal>unpack-dependencies</goal></goals><phase>prepare-package</phase><configuration>
<outputDirectory>${project.build.directory}/licenses</outputDirectory><includeScope>runtime</includeScope><excludeGroupIds>io.fluxkeeper</excludeGroupIds><excludeArtifactIds>netty-codec-native-quic</excludeArtifactIds><includes>META-INF/LICENSE*,META-INF/NOTICE*,META-INF/*-LICENSE,META-INF/license/**</includes><useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact><stripVersion>true</stripVersion><stripType>true</stripType><silent>true</silent>
</configuration></execution></executions></plugin>
      <!-- For the system tests. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
<executions><execution><id>test-kit</id><goals><goal>test-jar</goal></goals><configuration><includes><include>**/loop/Fake*</include></includes></configuration></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
<executions><execution><id>executable</id><configuration><filters combine.children="append">
<!-- The simulator and its fault-injecting disks are for tests, which use the library jars. -->
<filter><artifact>io.fluxkeeper:*</artifact><excludes><exclude>io/fluxkeeper/testing/simulated/**</exclude><exclude>**/FaultyFiles*</exclude><exclude>**/VersionedStateFiles*</exclude></excludes></filter>
</filters></configuration></execution></executions>
      </plugin>
      <!-- target/fluxkeeper-VERSION.tar.gz and .zip, for whoever runs peers. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>${maven-assembly-plugin.version}</version>
        <configuration>
          <descriptors>
            <descriptor>src/package/package.xml</descriptor>
          </descriptors>
          <finalName>fluxkeeper-${project.version}</finalName>
          <appendAssemblyId>false</appendAssemblyId><tarLongFileMode>posix</tarLongFileMode>
          <attach>false</attach>
        </configuration>
        <executions>
          <execution>
            <id>package</id>
            <goals>
              <goal>single</goal>
            </goals>
            <phase>package</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
