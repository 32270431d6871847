<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.fluxkeeper</groupId>
  <artifactId>fluxkeeper</artifactId>
  <version>0.8.0</version>
  <packaging>pom</packaging>
  <name>Fluxkeeper</name>
  <description>A reactive coordination service</description>

  <modules>
    <module>core/api</module>
    <module>core</module>
    <module>rsocket-server</module>
    <module>rsocket-server/system-tests</module>
    <module>reactive-client/link</module>
    <module>reactive-client</module>
    <module>reactive-client/cli</module>
    <module>reactive-client/spring-boot-starter</module>
    <module>samples</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <project.build.outputTimestamp>2025-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- Upgrade Reactor and Netty together: the BOM's reactor-netty is built for this Netty release line. -->
    <reactor-bom.version>2026.0.1</reactor-bom.version>
    <netty.version>4.2.22.Final</netty.version>
    <rsocket.version>1.1.5</rsocket.version>
    <jackson.version>2.23.1</jackson.version>
    <!-- 2.5.252 fails StateFileCrashTest: it recovers the wrong version after a power failure or damage. -->
    <h2-mvstore.version>2.4.240</h2-mvstore.version>
    <micrometer.version>1.18.1</micrometer.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jline.version>4.7.1</jline.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jspecify.version>1.0.1</jspecify.version>
    <ace.version>1.44.0</ace.version>
    <jsdiff.version>8.0.4</jsdiff.version>
    <uplot.version>1.6.30</uplot.version>

    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <reactive-streams-tck.version>1.0.4</reactive-streams-tck.version>
    <jna.version>5.19.1</jna.version>
    <archunit.version>1.5.1</archunit.version>
    <lucene.version>10.6.0</lucene.version>
    <blockhound.version>1.0.19.RELEASE</blockhound.version>
    <blockhound-junit-platform.version>1.0.18.RELEASE</blockhound-junit-platform.version>
    <!-- The tests compare the ZooKeeper port with a real server of the release line whose protocol the port
         implements. -->
    <zookeeper.version>3.9.7</zookeeper.version>
    <curator.version>5.9.0</curator.version>
    <!-- ZooKeeper's server and command line need these three. -->
    <metrics-core.version>4.2.40</metrics-core.version>
    <commons-cli.version>1.11.0</commons-cli.version>
    <snappy-java.version>1.1.10.13</snappy-java.version>
    <kerby.version>2.1.2</kerby.version>
    <spring.version>7.1.1</spring.version>

    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>

    <maven-antrun-plugin.version>3.2.0</maven-antrun-plugin.version>
    <maven-assembly-plugin.version>3.8.0</maven-assembly-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.16.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
    <maven-deploy-plugin.version>3.2.0</maven-deploy-plugin.version>
    <maven-enforcer-plugin.version>3.8.0</maven-enforcer-plugin.version>
    <maven-install-plugin.version>3.2.0</maven-install-plugin.version>
    <maven-invoker-plugin.version>3.11.0</maven-invoker-plugin.version>
    <maven-javadoc-plugin.version>3.12.0</maven-javadoc-plugin.version>
    <maven-jar-plugin.version>3.5.1</maven-jar-plugin.version>
    <maven-resources-plugin.version>3.5.0</maven-resources-plugin.version>
    <maven-shade-plugin.version>3.6.2</maven-shade-plugin.version>
    <maven-site-plugin.version>3.22.0</maven-site-plugin.version>
    <maven-source-plugin.version>3.5.0</maven-source-plugin.version>
    <maven-surefire-plugin.version>3.7.0</maven-surefire-plugin.version>
    <buildnumber-maven-plugin.version>3.5.0</buildnumber-maven-plugin.version>
    <license-maven-plugin.version>2.11.0</license-maven-plugin.version>
    <flatten-maven-plugin.version>1.10.2</flatten-maven-plugin.version>
    <moditect-maven-plugin.version>1.3.0.Final</moditect-maven-plugin.version>
    <spotless-maven-plugin.version>3.12.0</spotless-maven-plugin.version>

    <!-- The profile "lint" switches these checks on. Until then, javac gets an option that it accepts and ignores. -->
    <errorprone.main>-XDnone</errorprone.main>
    <errorprone.test>-XDnone</errorprone.test>
    <spotless.check.skip>true</spotless.check.skip>
    <enforcer.skip>true</enforcer.skip>

    <!-- The sources whose public types are API, and appear in the Javadoc. Other public types may change in any
         release. -->
    <javadoc.api>**/*.java</javadoc.api>
    <!-- The name of a library on the module path. Samples have none. -->
    <module.name />
    <!-- When the classes named *Test run. A module whose tests all use sockets sets "integration-test". -->
    <test.phase>test</test.phase>
    <!-- Extra JVM arguments for the unit tests, most of which finish before the C2 compiler pays off. -->
    <test.unitArgLine>-XX:TieredStopAtLevel=1</test.unitArgLine>
    <!-- AllowRedefinitionToAddDeleteMethods lets BlockHound instrument the JDK. JVM messages go to standard error,
         because a test JVM uses standard output to communicate with Maven. -->
    <test.argLine>-XX:+AllowRedefinitionToAddDeleteMethods -XX:+DisplayVMOutputToStderr -Xshare:off -Xmx${test.heap} -XX:+UseParallelGC -XX:ReservedCodeCacheSize=240m -Dio.netty.leakDetection.level=${test.leakDetection} -Dio.netty.leakDetection.acquireAndReleaseOnly=true -Dio.netty.leakDetection.targetRecords=${test.leakRecords} -Dio.netty.leakDetection.trackClose=false</test.argLine>
    <test.heap>768m</test.heap>
    <!-- Tracks every Netty buffer, with the stack trace of its allocation. Use "disabled" for timing runs. -->
    <test.leakDetection>paranoid</test.leakDetection>
    <!-- To find the cause of a leak, set this to 4: the report then also shows the last calls of retain and release. -->
    <test.leakRecords>0</test.leakRecords>
    <!-- -DskipTests also skips the integration tests; -DskipITs skips only the integration tests. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- .ci/run also runs the tests tagged "slow", and .ci/long runs the tests tagged "long". -->
    <excludedGroups>slow,long</excludedGroups>
    <!-- The number of parallel test JVMs, at most the two cores of a small machine; so do not build modules in parallel
         while testing. A module with more than one excludes BlockHound's listener: see FindBlocking. -->
    <test.forks>1</test.forks>
    <!-- The highest JIT tier. Tests of real processes finish before the C2 compiler pays off; use 4 for long runs. -->
    <test.tiers>1</test.tiers>
    <!-- Kills a test JVM that hangs. Raise it for very long manual runs. -->
    <test.forkSecondsMax>1800</test.forkSecondsMax>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.projectreactor</groupId>
        <artifactId>reactor-bom</artifactId>
        <version>${reactor-bom.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>${zookeeper.version}</version>
        <exclusions>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>ch.qos.logback</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-recipes</artifactId>
        <version>${curator.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-x-discovery</artifactId>
        <version>${curator.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-cli</groupId>
        <artifactId>commons-cli</artifactId>
        <version>${commons-cli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${metrics-core.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>${snappy-java.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kerby</groupId>
        <artifactId>kerb-simplekdc</artifactId>
        <version>${kerby.version}</version>
        <exclusions>
          <!-- Only Kerby's command line needs this. -->
          <exclusion>
            <groupId>org.jline</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.jboss.xnio</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.springframework</groupId>
        <artifactId>spring-framework-bom</artifactId>
        <version>${spring.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-core</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-link</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-client</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.fluxkeeper</groupId>
        <artifactId>fluxkeeper-server</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>

      <!-- Avoid exclusions on dependencies that are published. Maven keeps one occurrence of an artifact, with the
           exclusions of that occurrence, so our exclusions would also apply where the application uses the library
           itself. The shade plugin leaves unused jars out of the executables instead. -->
      <dependency>
        <groupId>io.rsocket</groupId>
        <artifactId>rsocket-core</artifactId>
        <version>${rsocket.version}</version>
      </dependency>
      <!-- The only exclusion: RSocket depends on a Reactor Netty HTTP version that is incompatible with our Reactor
           Netty core. -->
      <dependency>
        <groupId>io.rsocket</groupId>
        <artifactId>rsocket-transport-netty</artifactId>
        <version>${rsocket.version}</version>
        <exclusions>
          <exclusion>
            <groupId>io.projectreactor.netty</groupId>
            <artifactId>reactor-netty-http</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2-mvstore</artifactId>
        <version>${h2-mvstore.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-nop</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <!-- Spring Cloud brings an older version, with which bcpkix does not work. -->
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-terminal</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-reader</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>

      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams-tck</artifactId>
        <version>${reactive-streams-tck.version}</version>
        <exclusions>
          <!-- Only TestNG's assertions are used, not its runner. -->
          <exclusion>
            <groupId>com.google.inject</groupId>
            <artifactId>guice</artifactId>
          </exclusion>
          <exclusion>
            <groupId>junit</groupId>
            <artifactId>junit</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.ant</groupId>
            <artifactId>ant</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.yaml</groupId>
            <artifactId>snakeyaml</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Only for the file system wrappers on which WindowsFileSystem is built. -->
      <dependency>
        <groupId>org.apache.lucene</groupId>
        <artifactId>lucene-test-framework</artifactId>
        <version>${lucene.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.lucene</groupId>
        <artifactId>lucene-core</artifactId>
        <version>${lucene.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>io.projectreactor.tools</groupId>
        <artifactId>blockhound</artifactId>
        <version>${blockhound.version}</version>
      </dependency>
      <dependency>
        <groupId>io.projectreactor.tools</groupId>
        <artifactId>blockhound-junit-platform</artifactId>
        <version>${blockhound-junit-platform.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.tools</groupId>
      <artifactId>blockhound-junit-platform</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- A build that stops before "package" tests against the core's classes, in which MVStore is not relocated yet. -->
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2-mvstore</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>${maven-site-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>${maven-source-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar-plugin.version}</version>
          <executions>
            <execution>
              <id>default-jar</id>
              <configuration>
                <archive>
                  <manifestEntries>
                    <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
                  </manifestEntries>
                </archive>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${maven-compiler-plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-try,-classfile,-options</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <!-- With invokedynamic, each new shape of concatenation generates classes at startup. -->
              <arg>-XDstringConcat=inline</arg>
              <arg>${errorprone.main}</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_core</artifactId>
                <version>${errorprone.version}</version>
              </path>
              <path>
                <groupId>com.uber.nullaway</groupId>
                <artifactId>nullaway</artifactId>
                <version>${nullaway.version}</version>
              </path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <compilerArgs combine.self="override">
                  <arg>-Xlint:all,-processing,-serial,-try,-classfile,-options</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>${errorprone.test}</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <argLine>${test.argLine} ${test.unitArgLine}</argLine>
            <forkCount>${test.forks}</forkCount>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <forkedProcessTimeoutInSeconds>${test.forkSecondsMax}</forkedProcessTimeoutInSeconds>
          </configuration>
          <executions>
            <execution>
              <id>default-test</id>
              <phase>${test.phase}</phase>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <argLine>${test.argLine} -XX:TieredStopAtLevel=${test.tiers}</argLine>
            <forkCount>${test.forks}</forkCount>
            <includes>
              <include>**/*IT.java</include>
            </includes>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <forkedProcessTimeoutInSeconds>${test.forkSecondsMax}</forkedProcessTimeoutInSeconds>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <!-- For libraries: publishes Gradle Module Metadata. The stylesheet says why. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>${maven-antrun-plugin.version}</version>
          <executions>
            <execution>
              <id>gradle-metadata</id>
              <goals>
                <goal>run</goal>
              </goals>
              <phase>package</phase>
              <configuration>
                <target>
                  <property name="published" value="${project.build.directory}/published-pom.xml" />
                  <property name="metadata" value="${project.build.directory}/module.json" />
                  <xslt force="true" in="${published}" out="${metadata}" style="${maven.multiModuleProjectDirectory}/.mvn/gradle-metadata.xsl" />
                  <attachartifact file="${metadata}" type="module" />
                  <!-- Gradle looks for the metadata only if the POM has this comment. -->
                  <replace encoding="UTF-8" file="${published}" token="&lt;/modelVersion&gt;" value="&lt;/modelVersion&gt;&lt;!-- do_not_remove: published-with-gradle-metadata --&gt;" />
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- For libraries: adds a module descriptor, without which Java does not load the modules of Jackson, Netty and
             SLF4J. It is added after compiling, because the tests share packages across jars. -->
        <plugin>
          <groupId>org.moditect</groupId>
          <artifactId>moditect-maven-plugin</artifactId>
          <version>${moditect-maven-plugin.version}</version>
          <executions>
            <execution>
              <id>module-descriptor</id>
              <goals>
                <goal>add-module-info</goal>
              </goals>
              <phase>package</phase>
              <configuration>
                <overwriteExistingFiles>true</overwriteExistingFiles>
                <module>
                  <moduleInfoFile>src/moditect/module-info.java</moduleInfoFile>
                </module>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- For executables: determines the commit id, which is printed after the version number. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>buildnumber-maven-plugin</artifactId>
          <version>${buildnumber-maven-plugin.version}</version>
          <executions>
            <execution>
              <id>commit</id>
              <goals>
                <goal>create</goal>
              </goals>
              <phase>prepare-package</phase>
              <configuration>
                <urlScm>scm:git:file://.</urlScm>
                <shortRevisionLength>7</shortRevisionLength>
                <revisionOnScmFailure>unknown</revisionOnScmFailure>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- For executables: lists the bundled libraries and their licences, for the release archive. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>${license-maven-plugin.version}</version>
          <executions>
            <execution>
              <id>third-party</id>
              <goals>
                <goal>add-third-party</goal>
              </goals>
              <phase>prepare-package</phase>
              <configuration>
                <outputDirectory>${project.build.directory}/licenses</outputDirectory>
                <excludedGroups>io.fluxkeeper</excludedGroups>
                <includedScopes>compile,runtime</includedScopes>
                <failOnMissing>true</failOnMissing>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency-plugin.version}</version>
        </plugin>
        <!-- A module that ships an executable jar declares this plugin and sets shade.jarName and shade.mainClass. The
             executable is an additional file; other modules still depend on the plain jar. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>${maven-shade-plugin.version}</version>
          <executions>
            <execution>
              <id>executable</id>
              <goals>
                <goal>shade</goal>
              </goals>
              <phase>package</phase>
              <configuration>
                <outputFile>${project.build.directory}/${shade.jarName}</outputFile>
                <createDependencyReducedPom>false</createDependencyReducedPom>
                <artifactSet>
                  <!-- The executables use no proxy, HTTP/3, macOS resolver or Protocol Buffers. -->
                  <excludes>
                    <exclude>io.netty:netty-handler-proxy</exclude>
                    <exclude>io.netty:netty-codec-socks</exclude>
                    <exclude>io.netty:netty-codec-http3</exclude>
                    <exclude>io.netty:netty-codec-*-quic</exclude>
                    <exclude>io.netty:netty-resolver-dns-*-macos</exclude>
                    <exclude>io.prometheus:prometheus-metrics-exposition-formats</exclude>
                    <!-- The core's jar contains a relocated copy. -->
                    <exclude>com.h2database:h2-mvstore</exclude>
                  </excludes>
                </artifactSet>
                <filters>
                  <filter>
                    <artifact>*:*</artifact>
                    <excludes>
                      <exclude>META-INF/MANIFEST.MF</exclude>
                      <exclude>META-INF/*.SF</exclude>
                      <exclude>META-INF/*.DSA</exclude>
                      <exclude>META-INF/*.RSA</exclude>
                      <exclude>META-INF/*.EC</exclude>
                      <exclude>META-INF/INDEX.LIST</exclude>
                      <exclude>META-INF/DEPENDENCIES</exclude>
                      <exclude>META-INF/maven/**</exclude>
                      <exclude>META-INF/versions/*/OSGI-INF/**</exclude>
                      <exclude>module-info.class</exclude>
                      <exclude>META-INF/versions/*/module-info.class</exclude>
                    </excludes>
                  </filter>
                </filters>
                <transformers>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                    <mainClass>${shade.mainClass}</mainClass>
                    <manifestEntries>
                      <Implementation-Title>${project.artifactId}</Implementation-Title>
                      <Implementation-Version>${project.version}+${buildNumber}</Implementation-Version>
                      <Multi-Release>true</Multi-Release>
                      <!-- Netty loads a native transport, and the command line calls the C library. -->
                      <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    </manifestEntries>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/io.netty.versions.properties</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/LICENSE</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/LICENSE.txt</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/NOTICE</resource>
                  </transformer>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/NOTICE.txt</resource>
                  </transformer>
                </transformers>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Flattens the published POMs: no parent, no properties, and an explicit version for each direct
           dependency. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>${flatten-maven-plugin.version}</version>
        <configuration>
          <flattenMode>ossrh</flattenMode>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <flattenedPomFilename>published-pom.xml</flattenedPomFilename>
        </configuration>
        <executions>
          <execution>
            <id>published-pom</id>
            <goals>
              <goal>flatten</goal>
            </goals>
            <phase>process-resources</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless-maven-plugin.version}</version>
        <configuration>
          <java>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <formatAnnotations />
          </java>
          <pom>
            <sortPom>
              <encoding>UTF-8</encoding>
              <expandEmptyElements>false</expandEmptyElements>
              <spaceBeforeCloseEmptyElement>true</spaceBeforeCloseEmptyElement>
              <keepBlankLines>true</keepBlankLines>
              <nrOfIndentSpace>2</nrOfIndentSpace>
              <sortProperties>false</sortProperties>
            </sortPom>
          </pom>
        </configuration>
        <executions>
          <execution>
            <id>format</id>
            <goals>
              <goal>check</goal>
            </goals>
            <phase>verify</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${maven-enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>toolchain</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <skip>false</skip>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requirePluginVersions />
                <dependencyConvergence />
                <bannedDependencies>
                  <message>Every Netty jar must be of the 4.2 line: RSocket works with it only if none is older.</message>
                  <excludes>
                    <exclude>io.netty:netty-*:[3.0,4.2.0.Alpha1)</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- An IDE shows the Javadoc of an installed library from its sources. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Attaches Javadoc to the published artifacts, because the manual refers to it. -->
    <profile>
      <id>publish</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>${maven-javadoc-plugin.version}</version>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <doclint>all,-missing</doclint>
                  <sourceFileIncludes>${javadoc.api}</sourceFileIncludes>
                  <quiet>true</quiet>
                  <!-- Uses the class path, as the compiler does. The module descriptors are added only to the jars. -->
                  <legacyMode>true</legacyMode>
                  <!-- In that mode, the plugin does not pass on the sources that javadoc.api omits. -->
                  <additionalOptions>
                    <additionalOption>-sourcepath '${project.build.sourceDirectory}'</additionalOption>
                  </additionalOptions>
                  <!-- The default is a copyright notice. -->
                  <bottom>${project.name} ${project.version}</bottom>
                  <!-- Javadoc ends before the C2 compiler pays off. -->
                  <additionalJOptions>
                    <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                    <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
                  </additionalJOptions>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Error Prone, NullAway, the format check and the enforcer. They add minutes to a build, so only .ci/run
         uses them by default. -->
    <profile>
      <id>lint</id>
      <properties>
        <!-- Warnings fail the build, because tolerated warnings hide new ones. -->
        <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
        <!-- javac needs the plugin and its options in a single argument. NullAway checks only production code, because
             tests may pass null on purpose. -->
        <errorprone.main>-Xplugin:ErrorProne ${errorprone.style} -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.fluxkeeper -XepOpt:NullAway:JSpecifyMode=false</errorprone.main>
        <errorprone.test>-Xplugin:ErrorProne ${errorprone.style} -Xep:NullAway:OFF</errorprone.test>
        <errorprone.style>-XepDisableWarningsInGeneratedCode -Xep:MissingSummary:OFF -Xep:InvalidBlockTag:OFF -Xep:InvalidInlineTag:OFF -Xep:InvalidParam:OFF -Xep:EmptyBlockTag:OFF -Xep:EscapedEntity:OFF -Xep:UnescapedEntity:OFF -Xep:InlineMeSuggester:OFF -Xep:StringSplitter:OFF -Xep:EffectivelyPrivate:OFF -Xep:OperatorPrecedence:OFF -Xep:ArrayRecordComponent:OFF -Xep:NonApiType:OFF -Xep:EnumOrdinal:OFF -Xep:BadImport:OFF -Xep:CanonicalDuration:OFF -Xep:AddressSelection:OFF -Xep:StringConcatToTextBlock:OFF -Xep:StatementSwitchToExpressionSwitch:OFF -Xep:RefactorSwitch:OFF -Xep:IfChainToSwitch:OFF -Xep:AnnotateFormatMethod:OFF -Xep:DoNotCallSuggester:OFF</errorprone.style>
        <spotless.check.skip>false</spotless.check.skip>
        <enforcer.skip>false</enforcer.skip>
      </properties>
    </profile>
  </profiles>
</project>
