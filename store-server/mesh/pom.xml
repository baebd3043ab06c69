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

  <artifactId>store-mesh</artifactId>
  <name>store-mesh</name>
  <description>Traffic policies, gateways and xDS</description>

  <dependencies>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-configuration</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-adapter-protos</artifactId>
      <version>${project.version}</version>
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

  <profiles>
    <profile>
      <id>test-libraries</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <!-- An xDS client for tests. -->
        <dependency>
          <groupId>io.grpc</groupId>
          <artifactId>grpc-xds</artifactId>
          <scope>test</scope>
        </dependency>
        <!-- Envoy's complete API with its field constraints, for tests. It is far too large for the server, which implements a
             subset. -->
        <dependency>
          <groupId>io.envoyproxy.controlplane</groupId>
          <artifactId>api</artifactId>
          <version>${envoy-api.version}</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
