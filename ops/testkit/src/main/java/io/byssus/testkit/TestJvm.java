package io.byssus.testkit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line of a JVM that a test starts. It lives for seconds, so start-up cost dominates.
 */
public final class TestJvm {
  static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

  /** {@code record} or {@code use}, in modules whose tests start hundreds of JVMs. */
  private static final String CLASS_DATA = System.getProperty("test.class-data", "");

  private static final Path CLASS_DATA_DIRECTORY = Path.of("target", "class-data").toAbsolutePath();

  private static final String LIBRARY_PATH =
      "-Djava.library.path=" + System.getProperty("java.library.path");

  /** Other platforms look for another name, and unpack their library as usual. */
  private static final String ROCKSDB_LIBRARY = "librocksdbjni-linux64.so";

  private static final List<String> FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          // That compiler's default of 48 MB is too small for Spark or a whole cluster.
          "-XX:ReservedCodeCacheSize=192m",
          // The reasons for these three are at test.compiler in the root pom.
          "-XX:CompileThresholdScaling=0.25",
          "-XX:C1MaxInlineSize=20",
          "-XX:C1MaxInlineLevel=4",
          // Netty would load the flight recorder for its first buffer.
          "-Dio.grpc.netty.shaded.io.netty.jfr.enabled=false",
          "-XX:-UsePerfData",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  /** Passed on if this JVM has them. The Maven profile {@code large-pages} sets them on Linux. */
  private static final List<String> LARGE_PAGES =
      List.of("-XX:+UseTransparentHugePages", "-XX:-PrintWarnings");

  /** Largest first, because the cost of loading or archiving a class grows with its jar's index. */
  private static final List<String> JARS =
      entries()
          .filter(TestJvm::isJar)
          .sorted(Comparator.comparingLong(jar -> -new File(jar).length()))
          .toList();

  private TestJvm() {}

  /** Returns the flags that reduce the start-up time of a JVM with {@link #classPath()}. */
  public static List<String> flags() {
    List<String> flags = new ArrayList<>(FLAGS);
    if (ManagementFactory.getRuntimeMXBean().getInputArguments().containsAll(LARGE_PAGES)) {
      flags.addAll(LARGE_PAGES);
    }
    if (!CLASS_DATA.isEmpty()) {
      flags.addAll(archiveFlags(CLASS_DATA_DIRECTORY, JARS));
    }
    if (CLASS_DATA.equals("use")) {
      flags.add(LIBRARY_PATH + File.pathSeparator + extractRocksDb());
    }
    return flags;
  }

  /**
   * Returns the flags to append for a JVM whose class path begins with an earlier release's {@code
   * lib/*}, and none for other class paths. Such a JVM cannot use this build's class-data archive,
   * so the first call creates one beside that folder.
   */
  public static List<String> releaseFlags(String classPath) {
    String first = classPath.split(File.pathSeparator, -1)[0];
    if (!CLASS_DATA.equals("use") || !first.endsWith("/*")) {
      return List.of();
    }
    Path libraries = new File(first).getParentFile().toPath();
    List<String> flags =
        new ArrayList<>(archiveFlags(libraries.resolveSibling("class-data"), List.of(first)));
    // A release must load its own version of RocksDB.
    flags.add(LIBRARY_PATH);
    return flags;
  }

  /** Returns a directory with RocksDB's native library, which each node would otherwise unpack. */
  private static synchronized Path extractRocksDb() {
    String jar =
        JARS.stream()
            .map(each -> new File(each).getName())
            .filter(name -> name.startsWith("rocksdbjni"))
            .findFirst()
            .orElse("none");
    Path directory = CLASS_DATA_DIRECTORY.resolve("native").resolve(jar);
    Path library = directory.resolve(ROCKSDB_LIBRARY);
    try (InputStream packed = ClassLoader.getSystemResourceAsStream(ROCKSDB_LIBRARY)) {
      if (packed != null && !Files.exists(library)) {
        Path partial = Files.createTempFile(Files.createDirectories(directory), "partial", null);
        Files.copy(packed, partial, StandardCopyOption.REPLACE_EXISTING);
        Files.move(partial, library, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return directory;
  }

  private static synchronized List<String> archiveFlags(Path directory, List<String> jars) {
    try {
      return ClassDataArchive.flags(
          directory, CLASS_DATA_DIRECTORY.resolve("lists"), jars, CLASS_DATA.equals("use"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while creating the class-data archive", e);
    }
  }

  /** Returns this JVM's class path with the jars first, as a class-data archive requires. */
  public static String classPath() {
    return Stream.concat(JARS.stream(), entries().filter(entry -> !isJar(entry)))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Returns a mutable command: this JVM's {@code java} and flags, without class path or class. */
  public static List<String> command(int heapMebibytes) {
    List<String> command = new ArrayList<>();
    command.add(JAVA);
    command.add("-Xmx" + heapMebibytes + "m");
    command.addAll(flags());
    // At the default of 21 MB, loading classes triggers several full collections.
    command.add("-XX:MetaspaceSize=128m");
    command.add("-Dcom.google.protobuf.use_unsafe_pre22_gencode");
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--add-opens=java.base/java.net=ALL-UNNAMED");
    command.add("--add-opens=java.base/java.io=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    return command;
  }

  private static Stream<String> entries() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !entry.isEmpty());
  }

  private static boolean isJar(String entry) {
    return entry.endsWith(".jar");
  }
}
