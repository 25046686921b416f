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

  <artifactId>byssus-spark-4.1_2.13</artifactId>
  <name>client-sdk/spark</name>
  <description>Spark data sources for Kafka topics and namespaces, and events in hourly tables</description>

  <properties>
    <maven.compiler.release>${library.release}</maven.compiler.release>
    <maven.compiler.compilerId>javac-with-errorprone</maven.compiler.compilerId>
    <!-- Iceberg has a runtime for each minor version of Spark; the two are raised together. -->
    <spark.version>4.1.4</spark.version>
    <iceberg.version>1.12.0</iceberg.version>
    <!-- Spark's own Hadoop, 3.4.2, does not run on Java 25. -->
    <hadoop.version>3.4.3</hadoop.version>
    <test.heap>1g</test.heap>
    <!-- The options that spark-submit sets; ModuleOptionsTest compares them with Spark's list. -->
    <test.jvm.module>-Xms${test.heap} @src/test/jvm.options</test.jvm.module>
    <shaded>io.byssus.spark.shaded</shaded>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.hadoop</groupId>
        <artifactId>hadoop-client-api</artifactId>
        <version>${hadoop.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.hadoop</groupId>
        <artifactId>hadoop-client-runtime</artifactId>
        <version>${hadoop.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-cluster-map</artifactId>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-events</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>

    <!-- Every Spark has these. -->
    <dependency>
      <groupId>org.apache.spark</groupId>
      <artifactId>spark-sql_2.13</artifactId>
      <version>${spark.version}</version>
      <scope>provided</scope>
      <exclusions>
        <!-- Tests log by logback, as everywhere. -->
        <exclusion>
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>log4j-slf4j2-impl</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.iceberg</groupId>
      <artifactId>iceberg-spark-runtime-4.1_2.13</artifactId>
      <version>${iceberg.version}</version>
      <scope>provided</scope>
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
    <dependency>
      <groupId>org.apache.spark</groupId>
      <artifactId>spark-sql-kafka-0-10_2.13</artifactId>
      <version>${spark.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-embedded-kafka</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.byssus</groupId>
      <artifactId>byssus-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- An independent reader of the tables, and the oracle of the differential test. -->
      <groupId>org.duckdb</groupId>
      <artifactId>duckdb_jdbc</artifactId>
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
                  <include>io.byssus:byssus-spark-4.1_2.13</include>
                  <include>io.byssus:byssus-client</include>
                  <include>io.byssus:byssus-cluster-map</include>
                  <!-- Uses Spark's own Avro and Jackson. -->
                  <include>io.byssus:byssus-events</include>
                  <include>io.byssus:byssus-proto</include>
                  <include>io.grpc:*</include>
                  <include>io.perfmark:*</include>
                  <include>com.google.*:*</include>
                  <!-- Not relocated: users name its classes, as in sasl.jaas.config. Spark has its codecs. -->
                  <include>org.apache.kafka:kafka-clients</include>
                </includes>
                <excludes>
                  <exclude>com.google.code.findbugs:*</exclude>
                  <exclude>com.google.android:*</exclude>
                  <exclude>com.google.crypto.tink:*</exclude>
                  <exclude>com.google.flatbuffers:*</exclude>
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
