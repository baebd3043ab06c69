<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.store</groupId>
    <artifactId>store-server-parent</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>store-regions</artifactId>
  <name>store-regions</name>
  <description>Services and configuration that are imported from other clusters</description>

  <dependencies>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-configuration</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- The tests look imported services up through these. -->
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-mesh</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-consul</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-dns</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-eureka</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-nacos</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
