<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.store</groupId>
    <artifactId>store-parent</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>store-server-parent</artifactId>
  <packaging>pom</packaging>
  <name>store-server-parent</name>
  <description>The modules of the server, and what their tests share</description>

  <modules>
    <module>kernel</module>
    <module>keys</module>
    <module>discovery</module>
    <module>configuration</module>
    <module>mesh</module>
    <module>regions</module>
    <module>backup</module>
    <module>events</module>
    <module>adapters/protos</module>
    <module>adapters/etcd</module>
    <module>adapters/consul</module>
    <module>adapters/zookeeper</module>
    <module>adapters/eureka</module>
    <module>adapters/dns</module>
    <module>adapters/nacos</module>
    <module>node</module>
  </modules>

  <properties>
    <test.heap>-Xms1g -Xmx2g</test.heap>
    <!-- Compiled with the tests of each module. It cannot be a module, because it needs the kernel, whose tests need it. -->
    <test.support>${root}/store-server/test-support</test.support>
  </properties>

  <build>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <testResource>
        <directory>${test.support}/resources</directory>
      </testResource>
      <testResource>
        <directory>${root}/tests/support/resources</directory>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots combine.children="append">
                <root>${test.support}/java</root>
              </compileSourceRoots>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>org.openjdk.jmh</groupId>
                  <artifactId>jmh-generator-annprocess</artifactId>
                  <version>${jmh.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Maven downloads test libraries even if it skips the tests. With this profile, the first start does without them. -->
    <profile>
      <id>test-libraries</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <!-- Creates test certificates. -->
        <dependency>
          <groupId>io.netty</groupId>
          <artifactId>netty-pkitesting</artifactId>
          <scope>test</scope>
        </dependency>
        <!-- The ZooKeeper client and its codec, for tests. -->
        <dependency>
          <groupId>org.apache.zookeeper</groupId>
          <artifactId>zookeeper</artifactId>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>io.netty</groupId>
              <artifactId>*</artifactId>
            </exclusion>
            <exclusion>
              <groupId>ch.qos.logback</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <!-- Needed only to compile, because ZooKeeper's classes carry these annotations. -->
        <dependency>
          <groupId>com.github.spotbugs</groupId>
          <artifactId>spotbugs-annotations</artifactId>
          <version>4.10.5</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <!-- Benchmarks of package-private classes are next to their tests. `bin/bench micro` runs them. -->
        <dependency>
          <groupId>org.openjdk.jmh</groupId>
          <artifactId>jmh-core</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
