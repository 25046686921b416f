package io.byssus.cli.core;

import java.nio.file.Path;
import java.util.logging.LogManager;

/**
 * Where the log of this process goes. Read when the first logger is made, so to be settled before;
 * a configuration given to the JVM by hand wins.
 */
public final class Logging {
  private static final String CONFIGURATION = "logback.configurationFile";
  private static final String LEVEL = "BYSSUS_LOG_LEVEL";
  private static final String PROVIDER = "slf4j.provider";
  private static final String NO_LOG = SilentLogProvider.class.getName();
  private static final boolean BY_HAND = System.getProperty(CONFIGURATION) != null;

  private Logging() {}

  /** No log unless BYSSUS_LOG_LEVEL is set: for commands that a person or a script calls. */
  public static void quiet() {
    // gRPC logs there, and would print a stack for every name that does not resolve.
    LogManager.getLogManager().reset();
    configure("io/byssus/cli/quiet-logback.xml");
    // Netty would load Flight Recorder for its first buffer, which takes about 100 ms.
    System.getProperties().putIfAbsent("io.grpc.netty.shaded.io.netty.jfr.enabled", "false");
    if (!BY_HAND && System.getProperty(LEVEL, System.getenv(LEVEL)) == null) {
      // Nothing would be logged, and starting Logback would delay every command.
      System.getProperties().putIfAbsent(PROVIDER, NO_LOG);
      System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
    }
  }

  /** Into a file, appended to. The audit log goes into {@code audit.log} beside it. */
  public static void toFile(Path file) {
    System.getProperties().remove(PROVIDER, NO_LOG);
    System.setProperty("byssus.log.file", file.toString());
    System.setProperty("byssus.audit.file", file.resolveSibling("audit.log").toString());
    configure("io/byssus/cli/file-logback.xml");
  }

  /** As every process logs: on standard error. */
  public static void ofProcess() {
    System.getProperties().remove(PROVIDER, NO_LOG);
    if (!BY_HAND) {
      System.clearProperty(CONFIGURATION);
    }
  }

  private static void configure(String resource) {
    if (!BY_HAND) {
      System.setProperty(CONFIGURATION, resource);
    }
  }
}
