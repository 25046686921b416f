package io.byssus.proto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.byssus.proto.access.v1.AccessProto;
import io.byssus.proto.access.v1.RuleProto;
import io.byssus.proto.admin.v1.AdminProto;
import io.byssus.proto.admin.v1.BackupProto;
import io.byssus.proto.admin.v1.DisksProto;
import io.byssus.proto.admin.v1.LoadsProto;
import io.byssus.proto.admin.v1.MembersProto;
import io.byssus.proto.admin.v1.PoolsProto;
import io.byssus.proto.admin.v1.ReplaceProto;
import io.byssus.proto.admin.v1.SpaceProto;
import io.byssus.proto.admin.v1.StatusProto;
import io.byssus.proto.changes.v1.ChangesProto;
import io.byssus.proto.definitions.v1.DefinitionsProto;
import io.byssus.proto.error.v1.ErrorProto;
import io.byssus.proto.format.v1.FormatProto;
import io.byssus.proto.internal.v1.BackupFileProto;
import io.byssus.proto.internal.v1.ClusterMapProto;
import io.byssus.proto.internal.v1.ControlPlaneProto;
import io.byssus.proto.internal.v1.ControlStateProto;
import io.byssus.proto.internal.v1.DefinitionStoreProto;
import io.byssus.proto.internal.v1.FormatsProto;
import io.byssus.proto.internal.v1.GroupProto;
import io.byssus.proto.internal.v1.InternalLoadsProto;
import io.byssus.proto.internal.v1.InternalSpaceProto;
import io.byssus.proto.internal.v1.OperationStoreProto;
import io.byssus.proto.internal.v1.PageTokenProto;
import io.byssus.proto.internal.v1.PolicyProto;
import io.byssus.proto.internal.v1.ReplayerProto;
import io.byssus.proto.internal.v1.ShardProto;
import io.byssus.proto.internal.v1.SleepProto;
import io.byssus.proto.internal.v1.SnapshotsProto;
import io.byssus.proto.internal.v1.SubscriptionCursorProto;
import io.byssus.proto.kv.v1.ConditionProto;
import io.byssus.proto.kv.v1.KvProto;
import io.byssus.proto.kv.v1.TailProto;
import io.byssus.proto.log.v1.LogProto;
import io.byssus.proto.mergequeue.v1.HistoryProto;
import io.byssus.proto.mergequeue.v1.MergeQueueProto;
import io.byssus.proto.operations.v1.OperationsProto;
import io.byssus.proto.signals.v1.SignalsProto;
import io.byssus.proto.views.v1.ViewsProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Holds the protocol to what it has promised. {@code protocol.txt} lists every field, value and
 * call by name, number and type; whoever adds one adds its line there, and nobody takes a line away
 * or changes it.
 */
class ProtocolTest {
  private static final Path SOURCES = Path.of("src", "main", "protobuf");
  private static final Path PROMISED = Path.of("src", "test", "resources", "protocol.txt");
  private static final Path FOUND = Path.of("target", "protocol.txt");
  private static final List<FileDescriptor> FILES =
      List.of(
          AccessProto.getDescriptor(),
          RuleProto.getDescriptor(),
          PolicyProto.getDescriptor(),
          AdminProto.getDescriptor(),
          BackupProto.getDescriptor(),
          DisksProto.getDescriptor(),
          StatusProto.getDescriptor(),
          PoolsProto.getDescriptor(),
          GroupProto.getDescriptor(),
          MembersProto.getDescriptor(),
          ReplaceProto.getDescriptor(),
          LoadsProto.getDescriptor(),
          InternalLoadsProto.getDescriptor(),
          ConditionProto.getDescriptor(),
          TailProto.getDescriptor(),
          BackupFileProto.getDescriptor(),
          SnapshotsProto.getDescriptor(),
          ChangesProto.getDescriptor(),
          ErrorProto.getDescriptor(),
          ClusterMapProto.getDescriptor(),
          ControlPlaneProto.getDescriptor(),
          ControlStateProto.getDescriptor(),
          DefinitionsProto.getDescriptor(),
          DefinitionStoreProto.getDescriptor(),
          FormatProto.getDescriptor(),
          FormatsProto.getDescriptor(),
          HistoryProto.getDescriptor(),
          MergeQueueProto.getDescriptor(),
          OperationStoreProto.getDescriptor(),
          PageTokenProto.getDescriptor(),
          ReplayerProto.getDescriptor(),
          ShardProto.getDescriptor(),
          SignalsProto.getDescriptor(),
          SleepProto.getDescriptor(),
          SpaceProto.getDescriptor(),
          InternalSpaceProto.getDescriptor(),
          SubscriptionCursorProto.getDescriptor(),
          KvProto.getDescriptor(),
          LogProto.getDescriptor(),
          OperationsProto.getDescriptor(),
          ViewsProto.getDescriptor());
  private static final Pattern NEEDS_COMMENT =
      Pattern.compile(
          "\\s*(message \\w+|enum \\w+|service \\w+|rpc \\w+|oneof \\w+|[A-Z][A-Z0-9_]* = \\d+;"
              + "|(repeated |optional )?[\\w.<>, ]+ \\w+ = \\d+( \\[.*\\])?;).*");

  @Test
  void nothingPromisedIsRemovedRenumberedOrRetyped() throws IOException {
    Set<String> found = new TreeSet<>();
    FILES.forEach(file -> describe(file, found));
    Files.createDirectories(FOUND.getParent());
    Files.write(FOUND, found);
    Set<String> promised = new TreeSet<>(Files.readAllLines(PROMISED));

    Set<String> broken = new TreeSet<>(promised);
    broken.removeAll(found);
    assertEquals(Set.of(), broken, "these lines were promised and are no longer true");

    Set<String> unlisted = new TreeSet<>(found);
    unlisted.removeAll(promised);
    assertEquals(
        Set.of(),
        unlisted,
        "these are new: add their lines to " + PROMISED + " (see " + FOUND + ")");
  }

  @Test
  void noFileUsesTheReplacedFormatOptions() {
    FILES.forEach(
        file ->
            assertFalse(
                file.getDependencies().contains(FormatsProto.getDescriptor()), file.getName()));
  }

  @Test
  void everyProtoFileIsHeldToIt() throws IOException {
    List<String> sources =
        sources().map(path -> SOURCES.relativize(path).toString()).sorted().toList();
    assertEquals(sources, FILES.stream().map(FileDescriptor::getName).sorted().toList());
  }

  @Test
  void everyMessageFieldValueAndCallIsDocumented() throws IOException {
    List<String> bare = new ArrayList<>();
    for (Path source : sources().toList()) {
      String before = "";
      for (String line : Files.readAllLines(source)) {
        if (NEEDS_COMMENT.matcher(line).matches() && !before.strip().startsWith("//")) {
          bare.add(source.getFileName() + ": " + line.strip());
        }
        before = line;
      }
    }
    assertEquals(List.of(), bare);
  }

  private static Stream<Path> sources() throws IOException {
    try (Stream<Path> files = Files.walk(SOURCES)) {
      return files.filter(p -> p.toString().endsWith(".proto")).toList().stream();
    }
  }

  private static void describe(FileDescriptor file, Set<String> lines) {
    file.getMessageTypes().forEach(message -> describe(message, lines));
    file.getEnumTypes().forEach(type -> describe(type, lines));
    for (ServiceDescriptor service : file.getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        lines.add(
            "rpc "
                + method.getFullName()
                + (method.isClientStreaming() ? " stream " : " ")
                + method.getInputType().getFullName()
                + " ->"
                + (method.isServerStreaming() ? " stream " : " ")
                + method.getOutputType().getFullName());
      }
    }
  }

  private static void describe(Descriptor message, Set<String> lines) {
    message.getNestedTypes().forEach(nested -> describe(nested, lines));
    message.getEnumTypes().forEach(type -> describe(type, lines));
    for (FieldDescriptor field : message.getFields()) {
      String type =
          switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
          };
      lines.add(
          "field "
              + field.getFullName()
              + " = "
              + field.getNumber()
              + " "
              + (field.isRepeated() ? "repeated " : "")
              + type
              + (field.getContainingOneof() == null
                  ? ""
                  : " in " + field.getContainingOneof().getName()));
    }
  }

  private static void describe(EnumDescriptor type, Set<String> lines) {
    type.getValues()
        .forEach(value -> lines.add("value " + value.getFullName() + " = " + value.getNumber()));
  }
}
