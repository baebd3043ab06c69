<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.store</groupId>
  <artifactId>store-parent</artifactId>
  <version>0.2.0</version>
  <packaging>pom</packaging>
  <name>Store</name>
  <description>A strongly consistent, Raft-replicated store for service instances, configuration and locks</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>static-checks.xml</module>
    <module>store-api</module>
    <module>store-server/adapter-protos</module>
    <module>store-raft</module>
    <module>store-server</module>
    <module>store-cli</module>
    <module>store-kubernetes</module>
    <module>store-dist</module>
    <module>store-testing</module>
    <module>tests/harness</module>
    <module>tests/e2e</module>
    <module>tests/compat</module>
    <module>jepsen-tests</module>
    <module>bench</module>
    <module>clients/spring</module>
    <module>store-bom</module>
    <module>tests/repository</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- When to build sources jars, Javadoc and the Maven repository directory. Set by dist, full and long. -->
    <repository.phase>none</repository.phase>
    <!-- When to run the static checks. Set by lint. -->
    <lint.phase>none</lint.phase>

    <!-- Runtime libraries. -->
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <!-- The version that grpc-netty needs, for all Netty modules. Armeria asks for an older one. -->
    <netty.version>4.2.22.Final</netty.version>
    <armeria.version>1.40.0</armeria.version>
    <grpc.version>1.86.0</grpc.version>
    <!-- The newest published OkHttp transport. It runs on the gRPC core of grpc.version. -->
    <grpc.okhttp.version>1.82.2</grpc.okhttp.version>
    <!-- The newest code generator published as a binary; its output runs on grpc.version. -->
    <grpc.codegen.version>1.83.0</grpc.codegen.version>
    <!-- protoc and protobuf-java always have the same version. -->
    <protobuf.version>4.37.1</protobuf.version>
    <guava.version>33.6.0-android</guava.version>
    <googleapis.protos.version>2.81.0</googleapis.protos.version>
    <!-- The version that grpc.okhttp.version was built with. -->
    <okio.version>3.4.0</okio.version>
    <gson.version>2.15.0</gson.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <snakeyaml.engine.version>3.2</snakeyaml.engine.version>
    <!-- One version for all Jackson modules, which parse JSON and TOML and support the schema validator. -->
    <jackson.version>2.23.1</jackson.version>
    <!-- The last release series that works with Jackson 2. -->
    <json-schema.version>2.0.8</json-schema.version>
    <fabric8.version>8.0.0</fabric8.version>
    <re2j.version>1.9</re2j.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <diff.version>4.18</diff.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jwt.version>10.11.1</jwt.version>
    <!-- The newest version for which all needed modules were available. -->
    <prometheus.version>1.5.0</prometheus.version>
    <opentelemetry.version>1.68.0</opentelemetry.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- Each Spring Cloud release supports certain Spring Boot releases: change them together. -->
    <spring-boot.version>4.2.0</spring-boot.version>
    <spring-cloud.version>2026.0.0</spring-cloud.version>
    <jspecify.version>1.0.0</jspecify.version>

    <!-- Test and benchmark libraries. -->
    <!-- The OTLP messages that a trace collector receives. -->
    <opentelemetry.proto.version>1.11.0-alpha</opentelemetry.proto.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <jmh.version>1.37</jmh.version>
    <jetcd.version>0.8.7</jetcd.version>
    <!-- 3.9.6 did not resolve: its parent POM was missing. -->
    <zookeeper.version>3.9.5</zookeeper.version>
    <metrics.version>4.2.40</metrics.version>
    <!-- The newest version that could be resolved. -->
    <envoy-api.version>1.0.49</envoy-api.version>
    <snappy.version>1.1.10.12</snappy.version>

    <!-- Static analysis. Error Prone 2.42.0 and Checkstyle 12 are the last versions that run on JDK 17. -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.2</nullaway.version>
    <palantir.version>2.80.0</palantir.version>
    <checkstyle.version>12.3.1</checkstyle.version>
    <japicmp.version>0.27.0</japicmp.version>

    <!-- The root of the checkout, whichever module is being built. -->
    <root>${maven.multiModuleProjectDirectory}</root>
    <!-- The default tier of tests. The profiles full, long and only-full select others; see CONTRIBUTING.md. -->
    <test.tags/>
    <test.tags.excluded>full,long</test.tags.excluded>
    <test.process.included>**/SmokeIT.java</test.process.included>
    <test.process.excluded>none</test.process.excluded>
    <!-- Cluster tests mostly wait for elections and leases, so there are more test JVMs than cores. -->
    <test.forks>3</test.forks>
    <test.heap>-Xmx1g</test.heap>
    <!-- Flags that only newer JDKs accept. A profile below sets them. -->
    <test.jvm.newer/>
    <!-- Huge pages save CPU time. Where they are not available, the JVM ignores the request silently. -->
    <test.jvm.pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off</test.jvm.pages>
    <!-- Tests are too short for the optimizing compiler (C2) to repay the CPU time that it takes from them. -->
    <!-- With no dead space in the old generation, tests can measure the heap. Test key stores need no slow password hash. -->
    <test.jvm>${test.heap} -XX:+UseSerialGC -XX:MarkSweepDeadRatio=0 -Dkeystore.pkcs12.keyPbeIterationCount=1 -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+EnableDynamicAgentLoading -Xshare:auto ${test.jvm.pages} ${test.jvm.newer}</test.jvm>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-okhttp</artifactId>
        <version>${grpc.okhttp.version}</version>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>dev.store</groupId>
        <artifactId>store-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.store</groupId>
        <artifactId>store-raft</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-common</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-client</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server-api</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-api</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <!-- One Guava version for all grpc-java modules, whichever of them Maven resolves first. -->
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <!-- The server and the command line bundle the same version, which is the one that the SBOM names. -->
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>2.50.0</version>
      </dependency>
      <dependency>
        <groupId>com.google.api.grpc</groupId>
        <artifactId>proto-google-common-protos</artifactId>
        <version>${googleapis.protos.version}</version>
      </dependency>
      <dependency>
        <groupId>com.squareup.okio</groupId>
        <artifactId>okio-jvm</artifactId>
        <version>${okio.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml.engine.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>${json-schema.version}</version>
        <exclusions>
          <!-- Schemas are JSON only. -->
          <exclusion>
            <groupId>com.fasterxml.jackson.dataformat</groupId>
            <artifactId>jackson-dataformat-yaml</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- The HTTP port: a non-blocking, streaming HTTP server on Netty, which gRPC already needs. -->
        <groupId>com.linecorp.armeria</groupId>
        <artifactId>armeria</artifactId>
        <version>${armeria.version}</version>
        <exclusions>
          <!-- Excludes the native TLS and transport libraries for five platforms, which the server does not use. -->
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-kqueue</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-unix-common</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-resolver-dns-native-macos</artifactId>
          </exclusion>
          <!-- No route uses Brotli. -->
          <exclusion>
            <groupId>com.aayushatharva.brotli4j</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.re2j</groupId>
        <artifactId>re2j</artifactId>
        <version>${re2j.version}</version>
      </dependency>
      <dependency>
        <groupId>dnsjava</groupId>
        <artifactId>dnsjava</artifactId>
        <version>${dnsjava.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>${diff.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>${jwt.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <!-- Exports only spans, and sends them with the JDK's HTTP client. -->
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-exporter-otlp</artifactId>
        <version>${opentelemetry.version}</version>
        <exclusions>
          <exclusion>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-sdk-logs</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-sdk-metrics</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
        <version>${opentelemetry.version}</version>
        <exclusions>
          <exclusion>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-sdk-logs</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-sdk-metrics</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-core</artifactId>
        <version>${jetcd.version}</version>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-grpc</artifactId>
        <version>${jetcd.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>${zookeeper.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${metrics.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>${snappy.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Dependencies of every module. -->
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <testResource>
        <directory>${root}/tests/support/resources</directory>
      </testResource>
    </testResources>
    <pluginManagement>
      <plugins>
        <!-- Configured in static-checks.xml, and named here so that `mvn spotless:apply` finds it. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.10.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.15.0</version>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <compileSourceRoots>
                  <root>${project.build.testSourceDirectory}</root>
                  <root>${root}/tests/support/java</root>
                </compileSourceRoots>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.6</version>
          <configuration>
            <argLine>${test.jvm}</argLine>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <!-- Print only failures and totals. The tests' own output is in target/surefire-reports. -->
            <printSummary>false</printSummary>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <groups>${test.tags}</groups>
            <excludedGroups>${test.tags.excluded}</excludedGroups>
            <forkCount>${test.forks}</forkCount>
            <runOrder>alphabetical</runOrder>
            <systemPropertyVariables>
              <!-- A number that is unique among concurrent test JVMs. Each JVM derives its own port range from it. -->
              <!-- Without the sign, Maven would evaluate the placeholder to an empty string before Surefire sees it. -->
              <test.fork>+${surefire.forkNumber}</test.fork>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.5.6</version>
          <configuration>
            <argLine>${test.jvm}</argLine>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <includes>
              <include>${test.process.included}</include>
            </includes>
            <excludes>
              <exclude>${test.process.excluded}</exclude>
            </excludes>
            <excludedGroups>${test.tags.excluded}</excludedGroups>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <!-- The last release series that runs on Maven 3.8. -->
          <version>2.13.0</version>
          <configuration>
            <sourceDirectories>
              <sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory>
            </sourceDirectories>
            <failOnMissingSources>false</failOnMissingSources>
            <protocVersion>${protobuf.version}</protocVersion>
            <!-- Include the .proto files in the jar, so that dependent modules can import them. -->
            <embedSourcesInClassOutputs>true</embedSourcesInClassOutputs>
            <binaryMavenPlugins>
              <binaryMavenPlugin>
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${grpc.codegen.version}</version>
              </binaryMavenPlugin>
            </binaryMavenPlugins>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.2</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>toolchain</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                  <message>Building Store needs JDK 17 or newer; set JAVA_HOME to one.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                  <message>Building Store needs Maven 3.8 or newer.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <parameters>false</parameters>
          <showWarnings>true</showWarnings>
          <showDeprecation>true</showDeprecation>
          <compilerArgs>
            <!-- Compile string concatenation to plain calls. Otherwise the JDK generates code for each concatenation at run
                 time, which class archives do not keep, and a starting node would need about a hundred of these. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.3.1</version>
        <executions>
          <execution>
            <id>sources</id>
            <phase>${repository.phase}</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>3.12.0</version>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>${repository.phase}</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <!-- Only the libraries for applications. The generated messages are documented in their protos. -->
              <sourcepath>${project.basedir}/src/main/java</sourcepath>
              <sourceFileIncludes>
                <sourceFileInclude>dev/store/api/**/*.java</sourceFileInclude>
                <sourceFileInclude>dev/store/spring/**/*.java</sourceFileInclude>
                <sourceFileInclude>dev/store/testing/**/*.java</sourceFileInclude>
              </sourceFileIncludes>
              <doclint>none</doclint>
              <quiet>true</quiet>
              <use>false</use>
              <detectOfflineLinks>false</detectOfflineLinks>
              <bottom>Store ${project.version}, Apache License 2.0</bottom>
              <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Plint: also the static checks of Java code. `.ci/run lint` requires them. -->
    <profile>
      <id>lint</id>
      <properties>
        <lint.phase>verify</lint.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <!-- Compiles the hand-written sources again, into a directory that nothing runs. Generated code is not
                   checked: it comes from the class path. -->
              <execution>
                <id>lint</id>
                <phase>verify</phase>
                <goals>
                  <goal>testCompile</goal>
                </goals>
                <configuration>
                  <skip>false</skip>
                  <compileSourceRoots>
                    <root>${project.build.sourceDirectory}</root>
                    <root>${project.build.testSourceDirectory}</root>
                    <root>${root}/tests/support/java</root>
                  </compileSourceRoots>
                  <outputDirectory>${project.build.directory}/lint/classes</outputDirectory>
                  <generatedTestSourcesDirectory>${project.build.directory}/lint/generated</generatedTestSourcesDirectory>
                  <compilerArgs>
                    <!-- Disabled lints: processing (annotations that no processor claims, such as JUnit's), path (third-party
                         manifests that name missing jars), and try (resources that are declared only to be closed). -->
                    <arg>-Xlint:all,-processing,-path,-try</arg>
                    <arg>-Werror</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:HandleTestAssertionLibraries=true</arg>
                  </compilerArgs>
                  <annotationProcessorPaths combine.self="override">
                    <path>
                      <groupId>com.google.errorprone</groupId>
                      <artifactId>error_prone_core</artifactId>
                      <version>${errorprone.version}</version>
                    </path>
                    <path>
                      <groupId>com.uber.nullaway</groupId>
                      <artifactId>nullaway</artifactId>
                      <version>${nullaway.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- -Pdist: also the packages (store-dist) and the Maven repository directory (tests/repository). -->
    <profile>
      <id>dist</id>
      <properties>
        <repository.phase>package</repository.phase>
      </properties>
    </profile>

    <!-- -Pfull: also the other process tests, and the tests that need other programs. -->
    <profile>
      <id>full</id>
      <properties>
        <repository.phase>package</repository.phase>
        <test.tags.excluded>long</test.tags.excluded>
        <test.process.included>**/*IT.java</test.process.included>
      </properties>
    </profile>

    <!-- -Pfull,long: also the bulk and soak tests. -->
    <profile>
      <id>long</id>
      <properties>
        <repository.phase>package</repository.phase>
        <test.tags.excluded/>
      </properties>
    </profile>

    <!-- -Pfull,only-full: the full tier without the tests that a plain `mvn verify` has just run. -->
    <profile>
      <id>only-full</id>
      <properties>
        <test.tags>full</test.tags>
        <test.process.excluded>**/SmokeIT.java</test.process.excluded>
      </properties>
    </profile>

    <!-- -Dkubernetes.test=NAME: only that test of the package dev.store.compat.kubernetes. -->
    <profile>
      <id>selected-kubernetes-tests</id>
      <activation>
        <property>
          <name>kubernetes.test</name>
        </property>
      </activation>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>

    <profile>
      <id>newer-jdk</id>
      <activation>
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <test.jvm.newer>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.newer>
      </properties>
    </profile>
  </profiles>
</project>
