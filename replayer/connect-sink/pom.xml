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

  <artifactId>byssus-connect-sink</artifactId>
  <name>replayer/connect-sink</name>
  <description>A plug-in for anyone's own Kafka Connect that carries topics into namespaces</description>

  <properties>
    <maven.compiler.release>${library.release}</maven.compiler.release>
    <maven.compiler.compilerId>javac-with-errorprone</maven.compiler.compilerId>
    <shaded>io.byssus.connect.shaded</shaded>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-proto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-keys</artifactId>
    </dependency>

    <!-- Every worker has these. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-json</artifactId>
      <scope>provided</scope>
    </dependency>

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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <skip>${byssus.plugins.skip}</skip>
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <shadedClassifierName>plugin</shadedClassifierName>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>io.byssus:byssus-connect-sink</include>
                  <include>io.byssus:byssus-client</include>
                  <include>io.byssus:byssus-cluster-map</include>
                  <include>io.byssus:byssus-keys</include>
                  <include>io.byssus:byssus-proto</include>
                  <include>io.grpc:*</include>
                  <include>io.perfmark:*</include>
                  <include>com.google.*:*</include>
                  <include>dev.cel:*</include>
                  <include>org.antlr:*</include>
                  <include>com.fasterxml.jackson.core:jackson-core</include>
                </includes>
                <excludes>
                  <exclude>com.google.code.findbugs:*</exclude>
                  <exclude>com.google.android:*</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <!-- The SDK reads bytes alike without them, and a relocated class would not find them. -->
                  <artifact>io.grpc:grpc-netty-shaded</artifact>
                  <excludes>
                    <exclude>META-INF/native/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>**/*.proto</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>${shaded}.grpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>${shaded}.perfmark</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>${shaded}.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>dev.cel</pattern>
                  <shadedPattern>${shaded}.cel</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>cel.parser.internal</pattern>
                  <shadedPattern>${shaded}.celparser</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.antlr</pattern>
                  <shadedPattern>${shaded}.antlr</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.fasterxml.jackson</pattern>
                  <shadedPattern>${shaded}.jackson</shadedPattern>
                </relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Implementation-Version>${project.version}</Implementation-Version>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
