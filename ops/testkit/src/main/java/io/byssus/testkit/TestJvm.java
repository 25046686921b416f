package io.byssus.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The command line of a JVM that a test starts. It lives for seconds, so start-up cost dominates.
 */
public final class TestJvm {
  /**
   * Flags that reduce start-up CPU time. Bytecode verification is about a fifth of it. A class-data
   * archive saves no more, and creating one costs as much as it saves in 15 starts.
   */
  public static final List<String> FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  private TestJvm() {}

  /** Returns a mutable command: this JVM's {@code java} and flags, without class path or class. */
  public static List<String> command(int heapMebibytes) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx" + heapMebibytes + "m");
    command.addAll(FLAGS);
    // At the default of 21 MB, loading classes triggers several full collections.
    command.add("-XX:MetaspaceSize=128m");
    command.add("-Dcom.google.protobuf.use_unsafe_pre22_gencode");
    command.add("--enable-native-access=ALL-UNNAMED");
    if (Runtime.version().feature() >= 24) {
      command.add("--sun-misc-unsafe-memory-access=allow");
    }
    return command;
  }
}
