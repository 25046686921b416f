package io.byssus.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.spark.launcher.JavaModuleOptions;
import org.junit.jupiter.api.Test;

class ModuleOptionsTest {
  /** The pom passes this file to the test JVMs. Update it when Spark is upgraded. */
  @Test
  void theTestsRunSparkWithTheOptionsOfSparkSubmit() throws IOException {
    assertEquals(
        List.of(JavaModuleOptions.defaultModuleOptionArray()),
        Files.readAllLines(Path.of("src/test/jvm.options")));
  }
}
