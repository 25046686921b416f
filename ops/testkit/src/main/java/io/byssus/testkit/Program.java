package io.byssus.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * A program that tests need and Maven cannot supply. A test that requires an absent program is
 * skipped with a message, or fails if the environment has {@code CI=true}.
 *
 * <p>Executables are searched for in the folder that {@code ops/install-test-programs} fills, then
 * on the {@code PATH}. A property such as {@code -Dbyssus.postgresql=FOLDER} selects the
 * executables of another version.
 */
@SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
public enum Program {
  BUF("buf"),
  BUILDAH("buildah", "mmdebstrap"),
  CHROMIUM("chromium", "chromedriver"),
  ELASTICSEARCH("byssus-elasticsearch"),
  GIT("git"),
  GO("go", "protoc-gen-go", "protoc-gen-go-grpc"),
  HELM("helm"),
  IPROUTE2("ip", "ss"),
  KUBERNETES("kube-apiserver", "etcd", "kubectl"),
  MEMCACHED("memcached"),
  MOTO("moto_server"),
  MYSQL("mysqld", "mysql"),
  NFTABLES("nft"),
  NGINX("nginx"),
  NODE("node", "npm"),
  POSTGRESQL("postgres", "initdb", "psql"),
  POSTGRESQL18("postgres18"),
  PROMTOOL("promtool", "prometheus"),
  PYTHON("byssus-python"),
  PYTHON310("byssus-python310"),
  REDIS("redis-server"),
  S3("minio");

  private final List<String> executables;

  Program(String... executables) {
    this.executables = List.of(executables);
  }

  /** Returns the path of the program's main executable, or ends the calling test. */
  public String require() {
    return require(executables.get(0));
  }

  /** Returns the path of one of the program's executables, or ends the calling test. */
  public String require(String executable) {
    String folder = System.getProperty("byssus." + installerName());
    if (folder != null) {
      return folder + "/" + executable;
    }
    try {
      return require(executable, System.getenv());
    } catch (TestAbortedException e) {
      // Maven's console output omits the reason of a skipped test.
      System.out.println("Test skipped: " + e.getMessage());
      throw e;
    }
  }

  String require(String executable, Map<String, String> environment) {
    if (!executables.contains(executable)) {
      throw new IllegalArgumentException(executable + " is not one of " + executables);
    }
    Optional<Path> found =
        folders(environment)
            .map(folder -> folder.resolve(executable))
            .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
            .filter(file -> !isMariaDb(file))
            .findFirst();
    if (found.isPresent()) {
      return found.get().toString();
    }
    String message =
        "%s is not installed. Run: ops/install-test-programs %s"
            .formatted(executable, installerName());
    if ("true".equalsIgnoreCase(environment.get("CI"))) {
      throw new AssertionError(message + " (with CI=true the test fails instead of being skipped)");
    }
    throw new TestAbortedException(message);
  }

  /** The name that the installer accepts. */
  String installerName() {
    return name().toLowerCase(Locale.ROOT);
  }

  List<String> executables() {
    return executables;
  }

  /** The folder for programs that all checkouts share. */
  public static Path cache(Map<String, String> environment) {
    String configured = environment.getOrDefault("XDG_CACHE_HOME", "");
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    return configured.isEmpty() ? Path.of(home, ".cache", "byssus") : Path.of(configured, "byssus");
  }

  private static Stream<Path> folders(Map<String, String> environment) {
    return Stream.concat(
        Stream.of(cache(environment).resolve("programs/bin")),
        Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator, -1))
            .filter(folder -> !folder.isEmpty())
            .map(Path::of));
  }

  /** MariaDB's packages install links named after MySQL's executables. */
  private static boolean isMariaDb(Path file) {
    try {
      return file.toRealPath().getFileName().toString().startsWith("mariadb");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
