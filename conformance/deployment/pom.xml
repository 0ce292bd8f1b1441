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
  <artifactId>babelqueue-connect-deployment</artifactId>
  <name>BabelQueue Connect: each broker's connectors together, under faults</name>

  <properties>
    <!-- Much of a fault is waiting for timeouts. -->
    <forkCount>3</forkCount>
    <debezium.folder>${project.build.directory}/debezium</debezium.folder>
    <!-- Only system tests need it, so a plain mvn verify does not download it. -->
    <debezium.skip>${release.tests.skip}</debezium.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-testbroker-pulsar</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-testbroker-servicebus</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-testbroker-artemis</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-testbroker-rabbitmq</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-testbroker-redis</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-testbroker-sqs</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Not on the class path: these are built first, and the workers load their plugin jars. The command line's
         tests come first too, since its ten-second limit cannot be tested beside these. -->
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-connectors</artifactId>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>none</phase>
          </execution>
          <!-- Another project's transforms, as a plugin beside ours. -->
          <execution>
            <id>debezium</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${debezium.skip}</skip>
              <outputDirectory>${debezium.folder}</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>io.debezium</groupId>
                  <artifactId>debezium-connect-plugins</artifactId>
                  <version>${debezium.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.debezium</groupId>
                  <artifactId>debezium-connector-common</artifactId>
                  <version>${debezium.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.debezium</groupId>
                  <artifactId>debezium-config</artifactId>
                  <version>${debezium.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.debezium</groupId>
                  <artifactId>debezium-util</artifactId>
                  <version>${debezium.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.debezium</groupId>
                  <artifactId>debezium-api</artifactId>
                  <version>${debezium.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <babelqueue.debezium>${debezium.folder}</babelqueue.debezium>
            <!-- The embedded Artemis needs Unsafe to load its journal again, and Netty avoids it on Java 25.
                 The workers have JVMs of their own, with Netty's default. -->
            <io.netty.noUnsafe>false</io.netty.noUnsafe>
          </systemPropertyVariables>
          <!-- The reports name the fault and the connector of each result. -->
          <statelessTestsetReporter implementation="org.apache.maven.plugin.surefire.extensions.junit5.JUnit5Xml30StatelessReporter">
            <usePhrasedTestCaseMethodName>true</usePhrasedTestCaseMethodName>
          </statelessTestsetReporter>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <debezium.skip>${skipTests}</debezium.skip>
      </properties>
    </profile>
  </profiles>
</project>
