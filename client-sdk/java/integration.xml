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

  <artifactId>byssus-client-integration</artifactId>
  <packaging>pom</packaging>
  <name>client-sdk/java (integration tests)</name>

  <dependencies>
    <!-- Only for the build order: these tests mostly wait, so they run beside the system tests. -->
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-bench</artifactId>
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
      <artifactId>byssus-client</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
