package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorInfo;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import io.byssus.proto.admin.v1.CreateNamespaceRequest;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster in one process, and a client that is not Java. */
@Tag("slow")
final class LocalModeTest {
  private static final Path SOURCES = Path.of("src", "test", "node").toAbsolutePath();

  private static boolean installed;

  @TempDir static Path directory;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                    directory.resolve("data"), OptionalInt.of(2), OptionalInt.of(4), 0)
                .withHttpPort(0));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aSecondOneOnTheSameDataDirectoryIsRefused() throws Exception {
    Path data = directory.resolve("data");
    try (CliProcess second =
        CliProcess.start(directory, "second", "local", "--data", data.toString(), "--port", "0")) {
      assertNotEquals(0, second.awaitExit());
      assertTrue(
          second.output().contains(data + " is in use by process " + ProcessHandle.current().pid()),
          second.output());
    }
  }

  @Test
  void aClientInNodePutsGetsScansAndIsToldWhatIsWrong() throws Exception {
    runNodeClient(directory, cluster.endpoint());
  }

  @Test
  void connectEsCallsTheHttpApi() throws Exception {
    runConnectClient(directory, cluster.httpUrl());
  }

  /** Runs {@code kv.test.js} with these arguments. */
  static void runNodeClient(Path scratch, String... arguments)
      throws IOException, InterruptedException {
    runScript(scratch, "kv.test.js", List.of(arguments));
  }

  /** Runs {@code connect.test.js}; the credentials are an authority's file and a token's file. */
  static void runConnectClient(Path scratch, String url, String... credentials)
      throws IOException, InterruptedException {
    Set<FileDescriptorProto> files = new LinkedHashSet<>();
    Stream.of(
            GetRequest.getDescriptor(),
            CreateNamespaceRequest.getDescriptor(),
            ErrorInfo.getDescriptor())
        .forEach(message -> addWithImports(message.getFile(), files));
    byte[] set = FileDescriptorSet.newBuilder().addAllFile(files).build().toByteArray();
    Path descriptors = Files.write(scratch.resolve("descriptors.binpb"), set);
    List<String> arguments = new ArrayList<>(List.of(url, descriptors.toString()));
    arguments.addAll(List.of(credentials));
    runScript(scratch, "connect.test.js", arguments);
  }

  private static void addWithImports(FileDescriptor file, Set<FileDescriptorProto> files) {
    file.getDependencies().forEach(imported -> addWithImports(imported, files));
    files.add(withJsonNames(file));
  }

  /** Generated Java code omits the JSON names, which protoc gives to other languages. */
  private static FileDescriptorProto withJsonNames(FileDescriptor file) {
    FileDescriptorProto.Builder proto = file.toProto().toBuilder();
    file.getMessageTypes()
        .forEach(type -> addJsonNames(type, proto.getMessageTypeBuilder(type.getIndex())));
    return proto.build();
  }

  private static void addJsonNames(Descriptor type, DescriptorProto.Builder proto) {
    type.getFields()
        .forEach(field -> proto.getFieldBuilder(field.getIndex()).setJsonName(field.getJsonName()));
    type.getNestedTypes()
        .forEach(nested -> addJsonNames(nested, proto.getNestedTypeBuilder(nested.getIndex())));
  }

  /** Installs the scripts' dependencies once, and runs a script. */
  private static void runScript(Path scratch, String script, List<String> arguments)
      throws IOException, InterruptedException {
    String node = Program.NODE.require();
    String npm = Program.NODE.require("npm");

    Path modules = Files.createDirectories(Path.of("target", "node").toAbsolutePath());
    if (!installed) {
      Files.copy(
          SOURCES.resolve("package.json"),
          modules.resolve("package.json"),
          StandardCopyOption.REPLACE_EXISTING);
      run(
          scratch,
          modules,
          Map.of(),
          List.of(npm, "install", "--no-package-lock", "--no-audit", "--no-fund", "--silent"));
      installed = true;
    }
    run(
        scratch,
        SOURCES,
        Map.of("NODE_PATH", modules.resolve("node_modules").toString()),
        Stream.concat(Stream.of(node, script), arguments.stream()).toList());
  }

  private static void run(
      Path scratch, Path where, Map<String, String> environment, List<String> command)
      throws IOException, InterruptedException {
    Path output = scratch.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(where.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    Process process = builder.start();
    try {
      assertTrue(process.waitFor(120, TimeUnit.SECONDS), command + " does not end");
    } finally {
      process.destroyForcibly();
    }
    System.out.println(String.join(" ", command) + "\n" + Files.readString(output));
    assertEquals(0, process.exitValue(), String.join(" ", command));
  }
}
