<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The parent of the root POM. There, any of these profiles would switch the profile `modules` off. -->
  <groupId>com.babelqueue</groupId>
  <artifactId>babelqueue-connect-test-tiers</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <name>BabelQueue Connect: which tests a build runs</name>

  <properties>
    <!-- JUnit tags. Inherited tests that another class runs: see OnOneBroker and PerClient. -->
    <tags.repeated>(one-broker &amp; (variant | !reference)) | (per-client &amp; variant)</tags.repeated>
    <tags.excluded>system | ${tags.repeated}</tags.excluded>
    <tags.excluded.unit>${tags.excluded}</tags.excluded.unit>
    <tags.excluded.integration>${tags.excluded}</tags.excluded.integration>
    <test.sizes></test.sizes>
    <release.skip>true</release.skip>
    <release.tests.skip>true</release.tests.skip>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.3</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <properties>
        <release.skip>false</release.skip>
        <release.tests.skip>${skipTests}</release.tests.skip>
      </properties>
    </profile>
    <profile>
      <id>system</id>
      <activation>
        <property>
          <name>variants</name>
        </property>
      </activation>
      <properties>
        <tags.excluded>${tags.repeated}</tags.excluded>
        <release.skip>false</release.skip>
        <release.tests.skip>${skipTests}</release.tests.skip>
      </properties>
    </profile>
    <!-- The same tests, longer. Each of these flags also works alone, and wins over its value here. -->
    <profile>
      <id>soak</id>
      <properties>
        <tags.excluded>${tags.repeated}</tags.excluded>
        <release.skip>false</release.skip>
        <release.tests.skip>${skipTests}</release.tests.skip>
        <test.sizes>-Dchaos.minutes=5 -Dexactlyonce.messages=4000 -Dexactlyonce.restarts=10 -Dexactlyonce.kills=5
          -Dexactlyonce.crashes=3 -Dlifecycle.rounds=100 -Dflow.mixes=20 -Dflow.workloads=10000 -Doffsets.histories=1000
          -Dbabelqueue.schemas=5000 -Dbabelqueue.status.full=true -Dbabelqueue.ports.full=true</test.sizes>
      </properties>
    </profile>
    <!-- A test that is named runs, whatever its tags. -->
    <profile>
      <id>named-unit-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <tags.excluded.unit></tags.excluded.unit>
      </properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <tags.excluded.integration></tags.excluded.integration>
      </properties>
    </profile>
  </profiles>
</project>
