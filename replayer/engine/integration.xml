<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.byssus</groupId>
    <artifactId>byssus-integration</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../ops/integration/pom.xml</relativePath>
  </parent>

  <artifactId>byssus-engine-integration</artifactId>
  <packaging>pom</packaging>
  <name>replayer/engine (integration tests)</name>

  <dependencies>
    <!-- Only for the build order: these tests use the core that the system tests leave idle at the end. -->
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-cli-integration</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-embedded-kafka</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-streams-test-utils</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
