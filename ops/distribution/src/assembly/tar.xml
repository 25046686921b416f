<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- The same as an archive with one folder in it. -->
  <id>tar</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <includeBaseDirectory>true</includeBaseDirectory>
  <baseDirectory>byssus-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>target/byssus-${project.version}</directory>
      <outputDirectory>.</outputDirectory>
      <excludes>
        <exclude>byssus</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>target/byssus-${project.version}</directory>
      <outputDirectory>.</outputDirectory>
      <includes>
        <include>byssus</include>
      </includes>
      <fileMode>0755</fileMode>
    </fileSet>
  </fileSets>
</assembly>
