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

  <artifactId>store-cli</artifactId>
  <name>store-cli</name>
  <description>The store command line</description>

  <properties>
    <lean.artifacts>store-api,protobuf-java,grpc-okhttp,okio-jvm,kotlin-stdlib,picocli,gson,snakeyaml-engine,grpc-api,grpc-stub,grpc-protobuf,grpc-protobuf-lite,proto-google-common-protos,guava</lean.artifacts>
    <certificate.artifacts>bcpkix-jdk18on,bcprov-jdk18on,bcutil-jdk18on</certificate.artifacts>
    <migration.artifacts>store-adapter-protos,zookeeper-jute</migration.artifacts>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-api</artifactId>
      <exclusions>
        <!-- A command usually makes one request, and the OkHttp transport loads faster than Netty. -->
        <exclusion>
          <groupId>io.grpc</groupId>
          <artifactId>grpc-netty</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-okhttp</artifactId>
    </dependency>
    <!-- The buffers that the OkHttp transport's framing uses. -->
    <dependency>
      <groupId>com.squareup.okio</groupId>
      <artifactId>okio-jvm</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <!-- Creates test certificates. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <!-- Parses contexts files that users have edited. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <!-- The templates of `store render`. -->
    <dependency>
      <groupId>org.freemarker</groupId>
      <artifactId>freemarker</artifactId>
    </dependency>
    <!-- The messages of etcd and ZooKeeper, for `store migrate`. -->
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-adapter-protos</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper-jute</artifactId>
      <version>${zookeeper.version}</version>
      <exclusions>
        <exclusion>
          <groupId>org.apache.yetus</groupId>
          <artifactId>audience-annotations</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The server-side transport, for tests. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Creates certificates for `store cert`. -->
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
            <manifest>
              <!-- `store version` reads it. -->
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- The jars that most commands need. The fewer jars the JVM opens, the faster it starts. -->
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>${lean.artifacts}</includeArtifactIds>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
          <!-- The additional jars for streaming commands (watch, lease keep-alive). -->
          <execution>
            <id>dist-streams</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>${lean.artifacts},${certificate.artifacts},${migration.artifacts},freemarker</excludeArtifactIds>
              <outputDirectory>${project.build.directory}/dist/lib-streams</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
          <!-- The additional jar for `store render`. -->
          <execution>
            <id>dist-templates</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>freemarker</includeArtifactIds>
              <outputDirectory>${project.build.directory}/dist/lib-templates</outputDirectory>
            </configuration>
          </execution>
          <!-- The additional jars for `store migrate`. -->
          <execution>
            <id>dist-migration</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>${migration.artifacts}</includeArtifactIds>
              <outputDirectory>${project.build.directory}/dist/lib-migration</outputDirectory>
            </configuration>
          </execution>
          <!-- The additional jars for commands that create certificates. -->
          <execution>
            <id>dist-certificates</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>${certificate.artifacts}</includeArtifactIds>
              <outputDirectory>${project.build.directory}/dist/lib-certificates</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- Writes the commit to version.properties. It comes from git or from `git archive`; -Dstore.commit=ID overrides it. -->
          <execution>
            <id>commit</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- The explicit directory keeps git from reporting a repository that merely contains these sources. -->
                <exec executable="sh" dir="${project.basedir}/.." outputproperty="store.commit" failifexecutionfails="false">
                  <arg value="-c"/>
                  <arg value="git --git-dir=.git rev-parse --short=12 HEAD 2>/dev/null || grep -soE '^[0-9a-f]{12}' .mvn/archive-commit || true"/>
                </exec>
                <replaceregexp file="${project.build.outputDirectory}/dev/store/cli/version.properties" match="commit=.*" replace="commit=${store.commit}"/>
              </target>
            </configuration>
          </execution>
          <!-- Delete the jars of earlier builds, so that no other version stays on the class path. -->
          <execution>
            <id>clean-dist</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/dist"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <java sourcefile="${project.basedir}/../store-dist/src/build/AddStackMaps.java" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg file="${project.build.directory}/dist/lib"/>
                </java>
                <copy file="${project.build.directory}/${project.build.finalName}.jar" todir="${project.build.directory}/dist/lib"/>
                <!-- Hands the finished jars to bin/store. -->
                <exec executable="bash" dir="${project.basedir}/.." failonerror="true" failifexecutionfails="false">
                  <arg line="bin/build --record ${project.artifactId} ${maven.build.timestamp}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
