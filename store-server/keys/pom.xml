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

  <artifactId>store-keys</artifactId>
  <name>store-keys</name>
  <description>Keys, watches, leases, locks, users, tokens and administration</description>

  <dependencies>
    <dependency>
      <groupId>dev.store</groupId>
      <artifactId>store-kernel</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Passwords: Argon2id. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <!-- The client side of OpenID Connect, for sign-in. -->
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>oauth2-oidc-sdk</artifactId>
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
