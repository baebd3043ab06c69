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

  <artifactId>store-api</artifactId>
  <name>store-api</name>
  <description>The public API: the protocol definitions and the Java client</description>

  <properties>
    <!-- The oldest versions that applications may use; see docs/reference/versions.md. The dependencies below are the
         current ones, which an application gets unless it pins others. -->
    <protobuf.oldest.version>3.25.0</protobuf.oldest.version>
    <grpc.oldest.version>1.60.0</grpc.oldest.version>
    <!-- Applications that pin Netty 4.1.118 cannot load grpc-netty 1.86. Store's own programs use the parent's version. -->
    <grpc.version>1.85.1</grpc.version>
    <oldest.directory>${project.build.directory}/oldest-supported</oldest.directory>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <!-- Also brings com.google.rpc (proto-google-common-protos), in a version that runs on protobuf 3.25. A direct
         dependency on that library would bring a version that needs protobuf 4. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <!-- Regular expressions of traffic policies: the same syntax as in proxies, and linear matching time for any input. -->
    <dependency>
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
    </dependency>
    <!-- The client's default transport. Applications can exclude it to use another. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-inprocess</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Creates test certificates. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>store.api</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <!-- Generated code runs on newer protobuf runtimes, but never on older ones. -->
          <protocVersion>${protobuf.oldest.version}</protocVersion>
          <ignoreProjectDependencies>true</ignoreProjectDependencies>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>oldest-supported</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>copy</goal>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.protobuf</groupId>
                  <artifactId>protobuf-java</artifactId>
                  <version>${protobuf.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.grpc</groupId>
                  <artifactId>grpc-api</artifactId>
                  <version>${grpc.oldest.version}</version>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${oldest.directory}</outputDirectory>
              <includeScope>compile</includeScope>
              <excludeArtifactIds>protobuf-java,grpc-api</excludeArtifactIds>
              <outputProperty>other.dependencies</outputProperty>
              <!-- Without a file, the class path is printed. -->
              <outputFile>${oldest.directory}/other-dependencies.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <!-- Main classes are compiled against the oldest supported protobuf-java and grpc-api, so a newer method is a
               compile error. Messages that were compiled against protobuf 4 would not even load on 3.25. grpc-stub stays
               current: the generated BlockingV2 stubs need it, and they are loaded only if an application uses them. -->
          <execution>
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>--class-path=${oldest.directory}/protobuf-java-${protobuf.oldest.version}.jar${path.separator}${oldest.directory}/grpc-api-${grpc.oldest.version}.jar${path.separator}${other.dependencies}</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <!-- Javadoc finds the generated classes in the jar that was just built, instead of parsing their sources. -->
          <additionalDependencies>
            <additionalDependency>
              <groupId>${project.groupId}</groupId>
              <artifactId>${project.artifactId}</artifactId>
              <version>${project.version}</version>
            </additionalDependency>
          </additionalDependencies>
        </configuration>
      </plugin>
      <!-- Checks source and binary compatibility with the released API. The messages of store.v1 are compared field by field
           in store-server. -->
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>${japicmp.version}</version>
        <executions>
          <execution>
            <phase>${lint.phase}</phase>
            <goals>
              <goal>cmp</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <oldVersion>
            <file>
              <path>${project.basedir}/src/test/released/4d6c3f63.jar</path>
            </file>
          </oldVersion>
          <newVersion>
            <file>
              <path>${project.build.directory}/${project.build.finalName}.jar</path>
            </file>
          </newVersion>
          <parameter>
            <excludes>
              <exclude>dev.store.api.v1</exclude>
            </excludes>
            <ignoreMissingClasses>true</ignoreMissingClasses>
            <onlyModified>true</onlyModified>
            <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
            <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
            <skipXmlReport>true</skipXmlReport>
            <skipHtmlReport>true</skipHtmlReport>
          </parameter>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
