package io.byssus.demo;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Spark's jars, the packed data sources and the example application, as Maven has built them.
 *
 * @param modules the {@code client-sdk} folder of a checkout
 */
public record SparkInstallation(Path modules) {
  /** Returns the class path of a Spark process. */
  public String classPath() throws IOException {
    try (Stream<Path> built = Files.list(modules.resolve("spark/target"))) {
      Path packed =
          built
              .filter(file -> file.toString().endsWith("-plugin.jar"))
              .findFirst()
              .orElseThrow(
                  () ->
                      new CheckFailed(
                          "the Spark plugin (client-sdk/spark) has not been built; run './byssus"
                              + " demo ingestion' in a source checkout to build it"));
      Path example = modules.resolve("spark-example/target/classes");
      return String.join(File.pathSeparator, example.toString(), packed.toString(), sparkJars());
    }
  }

  /** Returns the JVM options that {@code spark-submit} adds, and one that Java 25 needs. */
  public List<String> moduleOptions() throws IOException {
    List<URL> jars = new ArrayList<>();
    for (String jar : sparkJars().split(File.pathSeparator, -1)) {
      jars.add(Path.of(jar).toUri().toURL());
    }
    try (URLClassLoader spark = new URLClassLoader(jars.toArray(URL[]::new), null)) {
      Class<?> options = spark.loadClass("org.apache.spark.launcher.JavaModuleOptions");
      var own = (String[]) options.getMethod("defaultModuleOptionArray").invoke(null);
      List<String> all = new ArrayList<>(List.of(own));
      // Otherwise Netty avoids Unsafe on Java 25, and Iceberg's vectorised reader fails.
      all.add("--sun-misc-unsafe-memory-access=allow");
      return all;
    } catch (ReflectiveOperationException e) {
      throw new IOException("failed to read the JVM options from Spark's launcher", e);
    }
  }

  private String sparkJars() throws IOException {
    return Files.readString(modules.resolve("spark-example/target/spark.classpath")).strip();
  }
}
