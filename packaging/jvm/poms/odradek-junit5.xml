  <description>A JUnit 5 extension that gives a test class a broker</description>
  <dependencies>
    <dependency><groupId>io.odradek</groupId><artifactId>odradek</artifactId><version>${project.version}</version></dependency>
  </dependencies>
