<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.store</groupId>
    <artifactId>store-parent</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>store-compat-tests</artifactId>
  <name>store-compat-tests</name>
  <description>Tests with real servers, clients, proxies and Kubernetes</description>

  <properties>
    <!-- -Dkubernetes.test=NAME selects among the tests that need a network namespace, as -Dit.test does among the others. -->
    <kubernetes.test>dev/store/compat/kubernetes/*IT</kubernetes.test>
    <kubernetes.skip>true</kubernetes.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-test-harness</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Creates test certificates. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The DNS client of the differential tests. -->
    <dependency>
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- etcd's Java client, which must work with Store unchanged. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- ZooKeeper's client, which reads the result of a migration. -->
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Needed only to compile, because ZooKeeper's classes carry these annotations. -->
    <dependency>
      <groupId>com.github.spotbugs</groupId>
      <artifactId>spotbugs-annotations</artifactId>
      <version>4.0.2</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The records of ZooKeeper's protocol, which the differential tests send on plain sockets. -->
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper-jute</artifactId>
      <version>${zookeeper.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Only for the build order: the process tests run the distribution. -->
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-dist</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- These tests mostly wait. The test harness names its resources after its process id, so two JVMs do not collide. -->
          <forkCount>2</forkCount>
        </configuration>
        <executions>
          <execution>
            <id>default</id>
            <configuration>
              <excludes combine.children="append">
                <exclude>dev/store/compat/kubernetes/*</exclude>
              </excludes>
            </configuration>
          </execution>
          <!-- One JVM, whose tests share a control plane, in a network namespace that has only loopback. -->
          <execution>
            <id>kubernetes</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <skipITs>${kubernetes.skip}</skipITs>
              <test>${kubernetes.test}</test>
              <forkCount>1</forkCount>
              <jvm>${project.basedir}/src/test/isolated/bin/java</jvm>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
              </environmentVariables>
              <summaryFile>${project.build.directory}/failsafe-reports/failsafe-summary-kubernetes.xml</summaryFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>full</id>
      <properties>
        <kubernetes.skip>${skipTests}</kubernetes.skip>
      </properties>
      <dependencies>
        <!-- ConfigServerIT runs an application with the starter's classes. -->
        <dependency>
          <groupId>dev.store</groupId>
          <artifactId>store-spring-boot-starter</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>provided</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>selected-process-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <kubernetes.skip>true</kubernetes.skip>
      </properties>
    </profile>
    <profile>
      <id>selected-kubernetes-tests</id>
      <activation>
        <property>
          <name>kubernetes.test</name>
        </property>
      </activation>
      <properties>
        <kubernetes.skip>false</kubernetes.skip>
      </properties>
    </profile>
  </profiles>
</project>
