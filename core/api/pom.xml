<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.fluxkeeper</groupId>
    <artifactId>fluxkeeper</artifactId>
    <version>0.8.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>fluxkeeper-api</artifactId>
  <name>Fluxkeeper API</name>
  <description>The types that clients and servers exchange, and their encodings</description>

  <properties>
    <module.name>io.fluxkeeper.api</module.name>
    <!-- "-pl core -am -Dtest=NAME" also builds this module, which must not fail for lack of that test. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <javadoc.api>**/PeerId.java,**/SessionId.java,**/Zxid.java,**/ChangePosition.java,**/ClientRequest.java,**/Condition.java,**/ErrorCode.java,**/EventType.java,**/HistoryEntry.java,**/ListedChild.java,**/Operation.java,**/OperationResult.java,**/PastEntry.java,**/PastReach.java,**/PastEvent.java,**/PastTimeline.java,**/TimelineQuery.java,**/UndoLimits.java,**/RevertOptions.java,**/PastZnode.java,**/PointInTime.java,**/RevertStep.java,**/Previous.java,**/ReadOperation.java,**/ReadResult.java,**/ReadStamp.java,**/RecipeOperation.java,**/LockKind.java,**/LoadCounts.java,**/LoadMeasure.java,**/ClientLoad.java,**/PathLoad.java,**/ClaimId.java,**/ServerReply.java,**/WatchScope.java,**/WriteStamp.java,**/Acl.java,**/CreateMode.java,**/CreateOption.java,**/Identity.java,**/QuotaLimits.java,**/QuotaUse.java,**/Stat.java,**/WithData.java,**/ZnodeData.java,**/ZnodePath.java</javadoc.api>
    <maven.test.dependency.excludes>io.projectreactor.tools:blockhound-junit-platform</maven.test.dependency.excludes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-cbor</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
