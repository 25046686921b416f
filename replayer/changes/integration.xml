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

  <artifactId>byssus-changes-integration</artifactId>
  <packaging>pom</packaging>
  <name>replayer/changes (integration tests)</name>

  <properties>
    <!-- The classes share a broker and databases; see AdmissionControl in ops/testkit. -->
    <test.jvm.module>-Dtest.admission.keep=true</test.jvm.module>
  </properties>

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
      <artifactId>byssus-changes</artifactId>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-embedded-kafka</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-embedded-mariadb</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.checkerframework</groupId>
      <artifactId>checker-qual</artifactId>
      <version>4.5.0</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-fakes</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-embedded-databases</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
