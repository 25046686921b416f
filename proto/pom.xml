<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.byssus</groupId>
    <artifactId>byssus-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>byssus-proto</artifactId>
  <name>Byssus proto</name>
  <description>The language that all parts share: protocol buffers, and the few words written by hand.</description>
  <properties>
    <maven.compiler.release>${library.release}</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>at.yawk.lz4</groupId>
      <artifactId>lz4-java</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <!-- For 'byssus protos'. -->
        <directory>src/main/protobuf</directory>
        <excludes>
          <exclude>byssus/internal/**</exclude>
        </excludes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <!-- The root pom unbinds it in modules without src/main/resources. -->
          <execution><id>default-resources</id><phase>process-resources</phase></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- protoc keeps the Java files of a removed message, and they no longer compile. If a .proto file or its
                 folder has changed, this deletes all generated files and all classes, and the plug-ins' records of them. -->
            <id>delete-stale-messages</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <dependset>
                  <sources>
                    <fileset dir="${project.basedir}/src/main/protobuf"/>
                    <fileset file="${project.basedir}/pom.xml"/>
                    <dirset dir="${project.basedir}/src/main/protobuf"/>
                  </sources>
                  <targets>
                    <fileset dir="${project.build.directory}" erroronmissingdir="false"
                             includes="generated-sources/protobuf/** classes/**/*.class maven-status/*/compile/** protobuf-maven-plugin/**/incremental-build-cache/**"/>
                  </targets>
                </dependset>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Nearly every module waits for these 550,000 generated lines, and javac uses one core. Two compilers
                 take half each, and read the declarations of the other half from its sources. -->
            <id>compile-messages</id>
            <phase>process-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>false</skip>
              <target>
                <presetdef name="messages">
                  <javac srcdir="${project.build.directory}/generated-sources/protobuf"
                         destdir="${project.build.outputDirectory}" classpathref="maven.compile.classpath"
                         release="${maven.compiler.release}" encoding="UTF-8" debug="true" includeantruntime="false">
                    <compilerarg line="-parameters -proc:none -implicit:none -Xprefer:source -Xlint:none"/>
                  </javac>
                </presetdef>
                <mkdir dir="${project.build.outputDirectory}"/>
                <parallel>
                  <messages includes="**/internal/** **/mergequeue/**"/>
                  <messages excludes="**/internal/** **/mergequeue/**"/>
                </parallel>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <excludes>
            <exclude>io/byssus/proto/**</exclude>
          </excludes>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <protoc>${protobuf.version}</protoc>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId>
              <artifactId>protoc-gen-grpc-java</artifactId>
              <version>${grpc.version}</version>
              <options>@generated=omit</options>
            </plugin>
          </plugins>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
