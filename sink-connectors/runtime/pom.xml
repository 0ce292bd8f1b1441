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
  <artifactId>babelqueue-connect-sink-runtime</artifactId>
  <name>BabelQueue Connect: sink runtime</name>

  <dependencies>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-broker-common</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- No class is used from here: idempotency.store=redis finds its store as a service. -->
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-broker-redis</artifactId>
      <version>${project.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Lets the connectors' tests try their senders without an engine. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>send-probe</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/contract/*Probe*</include>
                <include>**/sink/RunningSink.class</include>
                <include>**/sink/FakeContext.class</include>
                <include>**/sink/Records.class</include>
                <include>**/sink/TestSinkConfig.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
