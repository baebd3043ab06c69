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

  <artifactId>store-server</artifactId>
  <name>store-server</name>
  <description>The server process: every feature and adapter, the web console and the class archives</description>

  <properties>
    <console.path>dev/store/server/node/console/web</console.path>
    <!-- The groups of the console's libraries. Their files are unpacked into this jar, so their jars stay off the class path. -->
    <console.groups>org.mvnpm,org.webjars</console.groups>
    <!-- The jars of all modules and their libraries. -->
    <dist>${root}/store-server/target/dist/lib</dist>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-configuration</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-mesh</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-regions</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-backup</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-events</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-etcd</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-consul</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-zookeeper</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-eureka</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-nacos</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-dns</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- The web console's libraries: Lit, CodeMirror and uPlot, with everything that they import. Their own dependencies are
         version ranges, so they are excluded and listed here. console/package.json has the same versions, for the type check.
         These are the newest versions that Maven has; npm can have newer ones. -->
    <dependency>
      <groupId>org.mvnpm</groupId><artifactId>lit</artifactId><version>3.3.3</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm</groupId><artifactId>lit-element</artifactId><version>4.2.2</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm</groupId><artifactId>lit-html</artifactId><version>3.3.3</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.lit</groupId><artifactId>reactive-element</artifactId><version>2.1.2</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId><artifactId>commands</artifactId><version>6.10.3</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId><artifactId>lang-json</artifactId><version>6.0.2</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId><artifactId>lang-yaml</artifactId><version>6.1.3</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId><artifactId>language</artifactId><version>6.12.3</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId><artifactId>lint</artifactId><version>6.9.5</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId><artifactId>search</artifactId><version>6.6.0</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId><artifactId>state</artifactId><version>6.6.0</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.codemirror</groupId><artifactId>view</artifactId><version>6.41.0</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.lezer</groupId><artifactId>common</artifactId><version>1.5.1</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.lezer</groupId><artifactId>highlight</artifactId><version>1.2.3</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.lezer</groupId><artifactId>json</artifactId><version>1.0.3</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.lezer</groupId><artifactId>lr</artifactId><version>1.4.8</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.lezer</groupId><artifactId>yaml</artifactId><version>1.0.4</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm.at.marijn</groupId><artifactId>find-cluster-break</artifactId><version>1.0.2</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm</groupId><artifactId>crelt</artifactId><version>1.0.6</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm</groupId><artifactId>style-mod</artifactId><version>4.1.3</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.mvnpm</groupId><artifactId>w3c-keyname</artifactId><version>2.2.8</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
      <resource>
        <directory>${root}/console/src</directory>
        <targetPath>${console.path}</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>console-libraries</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeGroupIds>${console.groups}</includeGroupIds>
              <includes>**/*.js,**/*.css,**/LICENSE</includes>
              <excludes>**/development/**,**/node/**,**/test/**,**/decorators/**,**/*.config.js,**/*.cjs.js,**/*.iife*.js</excludes>
              <outputDirectory>${project.build.outputDirectory}/${console.path}/lib</outputDirectory>
              <fileMappers>
                <!-- META-INF/resources/_static/[at/SCOPE/]NAME/VERSION/FILE becomes NAME/FILE. -->
                <fileMapper implementation="org.codehaus.plexus.components.io.filemappers.RegExpFileMapper">
                  <pattern>^META-INF/resources/[^/]+/(?:at/[^/]+/)?([^/]+)/[^/]+/</pattern>
                  <replacement>$1/</replacement>
                </fileMapper>
              </fileMappers>
            </configuration>
          </execution>
          <!-- store-testing runs the server from this class path in builds that stop before the package phase. -->
          <execution>
            <id>runtime-classpath</id>
            <phase>compile</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>${console.groups}</excludeGroupIds>
              <outputFile>${project.build.directory}/runtime-classpath.txt</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>${console.groups}</excludeGroupIds>
              <outputDirectory>${dist}</outputDirectory>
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
                <exec executable="sh" dir="${root}" outputproperty="store.commit" failifexecutionfails="false">
                  <arg value="-c"/>
                  <arg value="git --git-dir=.git rev-parse --short=12 HEAD 2>/dev/null || grep -soE '^[0-9a-f]{12}' .mvn/archive-commit || true"/>
                </exec>
                <replaceregexp file="${project.build.outputDirectory}/dev/store/server/node/runtime/version.properties" match="commit=.*" replace="commit=${store.commit}"/>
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
                <delete dir="${dist}"/>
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
                <java sourcefile="${root}/store-dist/src/build/TrimJars.java" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1"/>
                  <arg file="${dist}"/>
                </java>
                <copy file="${project.build.directory}/${project.build.finalName}.jar" todir="${dist}"/>
                <!-- Hands the finished jars to bin/store. -->
                <exec executable="bash" dir="${root}" failonerror="true" failifexecutionfails="false">
                  <arg line="bin/build --record ${project.artifactId} ${maven.build.timestamp}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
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
        <!-- The OTLP messages that a trace collector receives. -->
        <dependency>
          <groupId>io.opentelemetry.proto</groupId>
          <artifactId>opentelemetry-proto</artifactId>
          <version>${opentelemetry.proto.version}</version>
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
