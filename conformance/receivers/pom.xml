<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.babelqueue</groupId>
    <artifactId>babelqueue-connect-build-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../build-parent/pom.xml</relativePath>
  </parent>
  <artifactId>babelqueue-connect-receiver-contract</artifactId>
  <name>BabelQueue Connect: what every receiver must hold</name>

  <!-- Not a part of the testkit, since the source runtime's own tests use that. -->
  <dependencies>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-testkit</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-source-runtime</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
