<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.babelqueue</groupId>
    <artifactId>babelqueue-connect-plugin-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../plugin-parent/pom.xml</relativePath>
  </parent>
  <artifactId>babelqueue-connect-cli</artifactId>
  <name>BabelQueue Connect: command line</name>

  <properties>
    <!-- Its integration tests mostly wait, and the last modules of the build wait for them. -->
    <forkCount>2</forkCount>
    <!-- The launcher looks for this name. -->
    <plugin.jar>${project.build.directory}/babelqueue-connect.jar</plugin.jar>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.babelqueue</groupId>
      <artifactId>babelqueue-connect-sink-reinject</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <!-- Only transforms need it. -->
        <exclusion>
          <groupId>com.networknt</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
    </dependency>
    <!-- No worker brings these here. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-api</artifactId>
      <scope>compile</scope>
    </dependency>
    <!-- The definitions of Connect's own settings, without a worker's web server. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-runtime</artifactId>
      <scope>compile</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Connect parses a plugin's version with it. -->
    <dependency>
      <groupId>org.apache.maven</groupId>
      <artifactId>maven-artifact</artifactId>
      <version>3.10.3</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The definitions of a topic's settings. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-storage</artifactId>
      <version>${kafka.version}</version>
      <scope>compile</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-server-common</artifactId>
      <version>${kafka.version}</version>
      <scope>compile</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Kafka's transforms and JsonConverter, which preview runs. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-transforms</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-json</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
      <version>${zstd-jni.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <version>${snappy-java.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>at.yawk.lz4</groupId>
      <artifactId>lz4-java</artifactId>
      <version>${lz4-java.version}</version>
      <scope>runtime</scope>
    </dependency>
    <!-- The log of Kafka's clients would drown the one line that says what failed. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>${slf4j.version}</version>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- What init writes. -->
      <resource>
        <directory>${project.basedir}/../config-examples</directory>
        <targetPath>config-examples</targetPath>
        <includes>
          <include>*-source.json</include>
          <include>*-sink.json</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- For the libraries whose jars have no licence text; PluginSbom looks for it here, by their group. -->
          <execution>
            <id>licences</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/licences</outputDirectory>
              <artifactItems>
                <!-- SLF4J ships its licence from version 2 on. -->
                <artifactItem>
                  <groupId>org.slf4j</groupId>
                  <artifactId>slf4j-api</artifactId>
                  <version>2.0.13</version>
                  <includes>META-INF/LICENSE.txt</includes>
                  <fileMappers>
                    <fileMapper implementation="org.codehaus.plexus.components.io.filemappers.MergeFileMapper">
                      <targetName>org.slf4j.txt</targetName>
                    </fileMapper>
                  </fileMappers>
                </artifactItem>
                <!-- No artifact of zstd-jni has it. Apache Paimon, which bundles zstd-jni, publishes a copy. -->
                <artifactItem>
                  <groupId>org.apache.paimon</groupId>
                  <artifactId>paimon-format</artifactId>
                  <version>1.2.0</version>
                  <classifier>sources</classifier>
                  <includes>META-INF/licenses/LICENSE.zstd-jni</includes>
                  <fileMappers>
                    <fileMapper implementation="org.codehaus.plexus.components.io.filemappers.MergeFileMapper">
                      <targetName>com.github.luben.txt</targetName>
                    </fileMapper>
                  </fileMappers>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <id>class-path</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>plugin-jar</id>
            <configuration>
              <outputFile>${plugin.jar}</outputFile>
              <artifactSet combine.self="override">
                <excludes>
                  <!-- For the REST extensions of Connect. -->
                  <exclude>jakarta.ws.rs:*</exclude>
                </excludes>
              </artifactSet>
              <filters combine.children="append">
                <filter>
                  <artifact>org.apache.kafka:connect-runtime</artifact>
                  <includes>
                    <include>org/apache/kafka/connect/runtime/**</include>
                    <include>org/apache/kafka/connect/util/**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>org.apache.kafka:kafka-storage</artifact>
                  <includes>
                    <include>org/apache/kafka/storage/internals/log/**</include>
                    <include>org/apache/kafka/server/log/remote/storage/RemoteLogManagerConfig*</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>org.apache.kafka:kafka-server-common</artifact>
                  <includes>
                    <include>org/apache/kafka/**</include>
                  </includes>
                </filter>
              </filters>
              <relocations combine.self="override"/>
              <transformers combine.children="append">
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>com.babelqueue.connect.cli.Main</mainClass>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The tests' Kafka and worker do log. -->
          <classpathDependencyExcludes combine.children="append">
            <classpathDependencyExclude>org.slf4j:slf4j-nop</classpathDependencyExclude>
          </classpathDependencyExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- Active unless both -Prelease and -DskipTests are given: conformance/pom.xml says how. -->
    <profile>
      <id>tests</id>
      <activation>
        <activeByDefault>true</activeByDefault>
        <property>
          <name>skipTests</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>com.babelqueue</groupId>
          <artifactId>babelqueue-connect-testbroker-redis</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <!-- The libraries of the tests' worker, which the exclusion above would take from the testkit too. -->
        <dependency>
          <groupId>org.apache.kafka</groupId>
          <artifactId>connect-runtime</artifactId>
          <version>${kafka.version}</version>
          <type>pom</type>
          <scope>test</scope>
        </dependency>
        <!-- Likewise those of the tests' Kafka. -->
        <dependency>
          <groupId>org.apache.kafka</groupId>
          <artifactId>kafka-storage</artifactId>
          <version>${kafka.version}</version>
          <type>pom</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.apache.kafka</groupId>
          <artifactId>kafka-server-common</artifactId>
          <version>${kafka.version}</version>
          <type>pom</type>
          <scope>test</scope>
        </dependency>
        <!-- kafka-acls, kafka-configs and kafka-topics. The testkit brings what they need. -->
        <dependency>
          <groupId>org.apache.kafka</groupId>
          <artifactId>kafka-tools</artifactId>
          <version>${kafka.version}</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <!-- Not on the class path: the worker of the tests loads their plugin jars. -->
        <dependency>
          <groupId>com.babelqueue</groupId>
          <artifactId>babelqueue-connect-source-redis</artifactId>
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
        <dependency>
          <groupId>com.babelqueue</groupId>
          <artifactId>babelqueue-connect-sink-redis</artifactId>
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
    </profile>
    <profile>
      <id>release</id>
    </profile>
  </profiles>
</project>
