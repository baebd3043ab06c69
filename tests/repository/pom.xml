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

  <artifactId>store-repository</artifactId>
  <name>store-repository</name>
  <description>Writes the Maven repository directory for applications, and tests projects that use it</description>

  <properties>
    <!-- Users' scripts copy the repository from this path, so it does not follow the module's directory. -->
    <repository.directory>${root}/store-repository/target/repository</repository.directory>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-testing</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Only for the build order. This also fails the build if the BOM's version differs from the project's. -->
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-bom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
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
        <artifactId>maven-clean-plugin</artifactId>
        <configuration>
          <filesets>
            <fileset>
              <directory>${repository.directory}</directory>
            </fileset>
          </filesets>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- The deploy plugin would write timestamps, and would leave metadata in the user's local repository. -->
          <execution>
            <id>write-repository</id>
            <phase>${repository.phase}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="${project.basedir}/src/build/repository.xml">
                  <property name="checkout" location="${project.basedir}/../.."/>
                  <property name="repository" location="${repository.directory}"/>
                  <property name="version" value="${project.version}"/>
                </ant>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <store.version>${project.version}</store.version>
            <store.repository>${repository.directory}</store.repository>
            <test.maven.home>${maven.home}</test.maven.home>
            <test.local.repository>${settings.localRepository}</test.local.repository>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
