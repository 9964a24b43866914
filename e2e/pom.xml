<?xml version="1.0" encoding="UTF-8"?>
<!-- This project ships nothing. It needs the function and the CLI, so run: ./mvnw -f parent verify -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.vault-snapshot-lambda</groupId>
    <artifactId>vault-snapshot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../parent</relativePath>
  </parent>

  <artifactId>vault-snapshot-e2e</artifactId>
  <description>Tests of the deployed stack, the manual and the architecture, and the demo, the drill and the benchmarks.</description>

  <dependencies>
    <dependency>
      <groupId>io.github.vault-snapshot-lambda</groupId>
      <artifactId>vault-snapshot-lambda</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.github.vault-snapshot-lambda</groupId>
      <artifactId>vault-snapshot-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.github.vault-snapshot-lambda</groupId>
      <artifactId>vault-snapshot-lambda</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.github.vault-snapshot-lambda</groupId>
      <artifactId>vault-snapshot-cli</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <!-- Copies nothing, but creates target/classes. There is no main code, and the compiler fails if the directory is missing. -->
    <resources>
      <resource>
        <directory>src</directory>
        <excludes>
          <exclude>**</exclude>
        </excludes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Runs all modules' tests together. Tests mostly wait for servers, so the cores would be idle at the end of each module. -->
    <profile>
      <id>prebuilt</id>
      <properties>
        <skipTests>false</skipTests>
        <skipITs>false</skipITs>
        <dependenciesToScan>${project.groupId}:*:test-jar</dependenciesToScan>
      </properties>
    </profile>
    <profile>
      <id>integration</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <!-- ./demo, ./drill and bench/run start Java programs with these libraries, and the modules' class directories. -->
              <execution>
                <id>test-classpath</id>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <includeScope>test</includeScope>
                  <excludeGroupIds>${project.groupId}</excludeGroupIds>
                  <outputFile>${project.build.directory}/test-classpath</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The report of tools/coverage, for this project's dependencies. -->
    <profile>
      <id>coverage-report</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>test-compile</phase>
                <goals>
                  <goal>report-aggregate</goal>
                </goals>
                <configuration>
                  <title>vault-snapshot-lambda</title>
                  <outputDirectory>${repository.root}/target/site/jacoco</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
