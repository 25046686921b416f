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

  <artifactId>byssus-server-integration</artifactId>
  <packaging>pom</packaging>
  <name>server/node (integration tests)</name>

  <dependencies>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-embedded-kafka</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-fakes</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
