package io.byssus.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The class-data archive from which the child JVMs of a module's tests start. It saves about a
 * third of a node's start-up time, and creating it costs as much as it saves in 15 starts.
 *
 * <p>The JVMs of the default tier are too few for that, so they only record which classes they
 * load. The other tiers create the archive from those lists, or run without one if there are none.
 */
final class ClassDataArchive {
  /**
   * A lambda that implements an interface of the JDK or of Scala. Archiving a lambda initialises
   * its interface, and a dump cannot run arbitrary initialisers.
   */
  private static final Pattern SAFE_LAMBDA =
      Pattern.compile("^@lambda-proxy \\S+ \\S+ \\([^)]*\\)L(java|scala)/");

  private ClassDataArchive() {}

  /**
   * Returns the JVM flags that use the archive, or those that record the loaded classes.
   *
   * @param lists the directory of the recorded class lists
   * @param jars the beginning of the child's class path
   * @param create whether to create the archive if it is missing
   */
  static List<String> flags(Path directory, Path lists, List<String> jars, boolean create)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    Files.createDirectories(lists);
    Path archive = directory.resolve(fingerprint(jars) + ".jsa");
    if (create) {
      try (FileChannel file = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
          FileLock lock = file.lock()) {
        if (!Files.exists(archive)) {
          dump(loadedClasses(lists), jars, archive);
        }
      }
    }
    if (archive.toFile().length() > 0) {
      // A JVM with another class path ignores the archive. At a random address, which is the
      // default, each JVM would rewrite the archive's pointers in a private copy of its pages.
      return List.of(
          "-XX:SharedArchiveFile=" + archive,
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:ArchiveRelocationMode=0",
          "-Xlog:cds*=off");
    }
    return create ? List.of() : List.of("-XX:DumpLoadedClassList=" + lists.resolve("%p.txt"));
  }

  private static String fingerprint(List<String> jars) {
    List<Object> versions = new ArrayList<>(List.of(Runtime.version().toString(), jars));
    jars.forEach(jar -> versions.add(new File(jar).lastModified()));
    return Integer.toHexString(versions.hashCode());
  }

  private static Set<String> loadedClasses(Path lists) throws IOException {
    Set<String> entries = new LinkedHashSet<>();
    try (Stream<Path> files = Files.list(lists)) {
      for (Path list : files.toList()) {
        // The last line of a killed JVM can be incomplete, and ids are valid in one list only.
        String text = Files.readString(list);
        text.substring(0, text.lastIndexOf('\n') + 1)
            .lines()
            .filter(line -> !line.startsWith("#"))
            .filter(line -> !line.startsWith("@lambda-proxy") || SAFE_LAMBDA.matcher(line).find())
            .filter(line -> !line.contains(" source: "))
            .forEach(line -> entries.add(line.replaceFirst(" id: \\d+$", "")));
      }
    }
    return entries;
  }

  /** Leaves an empty archive if the JVM cannot create one, which prevents further attempts. */
  private static void dump(Set<String> classes, List<String> jars, Path archive)
      throws IOException, InterruptedException {
    if (classes.isEmpty()) {
      return;
    }
    Path directory = archive.getParent();
    try (var outdated = Files.newDirectoryStream(directory, "*.jsa")) {
      for (Path file : outdated) {
        Files.delete(file);
      }
    }
    Path partial = directory.resolve("partial.jsa");
    Path log = directory.resolve("dump.log");
    Process dump =
        new ProcessBuilder(
                TestJvm.JAVA,
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + Files.write(directory.resolve("classes.txt"), classes),
                "-XX:SharedArchiveFile=" + partial,
                "-cp",
                String.join(File.pathSeparator, jars))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (dump.waitFor() == 0) {
      Files.move(partial, archive);
    } else {
      System.err.println("Child JVMs start without a class-data archive; see " + log);
      Files.createFile(archive);
    }
  }
}
