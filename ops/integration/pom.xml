<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.byssus</groupId>
    <artifactId>byssus-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>byssus-integration</artifactId>
  <packaging>pom</packaging>
  <name>ops/integration</name>
  <description>Runs the slow tests of a module without delaying the modules that depend on it</description>

  <!-- Maven starts a module only after the tests of all its dependencies have ended, which leaves cores idle along a
       chain of modules. A module with an integration.xml therefore skips Failsafe (see the root pom), and that
       project, on which nothing depends, runs the same compiled tests in the same folder. It names the module and
       repeats the module's test dependencies other than those below. IntegrationProjectsTest checks both lists. -->
  <modules>
    <module>../../ops/kafka/integration.xml</module>
    <module>../../client-sdk/cluster-map/integration.xml</module>
    <module>../../client-sdk/java/integration.xml</module>
    <module>../../control-plane/runtime/integration.xml</module>
    <module>../../control-plane/snapshots/integration.xml</module>
    <module>../../control-plane/node/integration.xml</module>
    <module>../../replayer/wal/integration.xml</module>
    <module>../../replayer/tables/integration.xml</module>
    <module>../../replayer/engine/integration.xml</module>
    <module>../../replayer/sinks/integration.xml</module>
    <module>../../replayer/changes/integration.xml</module>
    <module>../../server/node/integration.xml</module>
    <module>../../ops/cluster/integration.xml</module>
    <module>../../ops/cli/integration.xml</module>
  </modules>

  <properties>
    <test.deferred>false</test.deferred>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <!-- Not the module's own folder, which "mvn clean verify" would delete after the module is built. -->
    <directory>${project.basedir}/target/integration</directory>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution><id>dependencies</id><phase>none</phase></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution><id>delete-stale-resources</id><phase>none</phase></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <executions>
          <execution><id>format</id><phase>none</phase></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <testClassesDirectory>${project.basedir}/target/test-classes</testClassesDirectory>
          <reportsDirectory>${project.basedir}/target/failsafe-reports</reportsDirectory>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
