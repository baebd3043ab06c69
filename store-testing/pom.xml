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

  <artifactId>store-testing</artifactId>
  <name>store-testing</name>
  <description>An embedded Store for tests, with a JUnit extension and Spring Boot test support</description>

  <properties>
    <server.build>${project.basedir}/../store-server/node/target</server.build>
    <server.resources>${project.build.outputDirectory}/dev/store/testing/server</server.resources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-api</artifactId>
    </dependency>
    <!-- Only for the build order. The server's jars are resources of this module and never on a class path. -->
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-server</artifactId>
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
    <!-- Applications bring their own versions of these, if they use them. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- `mvn test` builds no jars, so the embedded server then runs from the build directories. -->
          <execution>
            <id>locate-server</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <concat destfile="${server.resources}/build-classpath.txt" encoding="UTF-8" outputencoding="UTF-8">
                  <header>${server.build}/classes${path.separator}</header>
                  <file file="${server.build}/runtime-classpath.txt"/>
                </concat>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>bundle-server</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${server.resources}/lib"/>
                <copy todir="${server.resources}/lib">
                  <fileset dir="${project.basedir}/../store-server/target/dist/lib" includes="*.jar"/>
                </copy>
                <pathconvert property="server.jars" pathsep="&#10;">
                  <sort>
                    <fileset dir="${server.resources}/lib"/>
                  </sort>
                  <flattenmapper/>
                </pathconvert>
                <echo file="${server.resources}/jars.txt" message="${server.jars}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <excludes>
            <exclude>**/build-classpath.txt</exclude>
          </excludes>
          <archive>
            <!-- The content is mostly jars, which are already compressed. -->
            <compress>false</compress>
            <manifestEntries>
              <Automatic-Module-Name>store.testing</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
      <!-- Checks source and binary compatibility with the released classes. -->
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
              <path>${project.basedir}/src/test/released/3d4bafe04.jar</path>
            </file>
          </oldVersion>
          <newVersion>
            <file>
              <path>${project.build.directory}/${project.build.finalName}.jar</path>
            </file>
          </newVersion>
          <parameter>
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
