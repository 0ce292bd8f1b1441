<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.babelqueue</groupId>
    <artifactId>babelqueue-connect-plugin-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../plugin-parent/pom.xml</relativePath>
  </parent>
  <artifactId>babelqueue-connect-broker-common</artifactId>
  <name>BabelQueue Connect: what brokers share</name>

  <properties>
    <!-- The connectors' modules wait for these tests, and little else can run meanwhile. -->
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-smt</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- For the package amqp. The clients of Artemis and Service Bus bring it. -->
    <dependency>
      <groupId>org.apache.qpid</groupId>
      <artifactId>proton-j</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
