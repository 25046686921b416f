package io.byssus.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.format.v1.FormatProto;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.ControlSnapshot;
import io.byssus.proto.internal.v1.CreateNamespaceCommand;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.internal.v1.RegisterNodeCommand;
import io.byssus.proto.internal.v1.UndeleteNamespaceCommand;
import io.byssus.proto.log.v1.LogRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormatsTest {
  private static final UnknownFieldSet UNKNOWN =
      UnknownFieldSet.newBuilder()
          .addField(90, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  @Test
  void aMessageNeedsTheFormatOfItsNewestField() {
    ControlCommand byName = undelete(UndeleteNamespaceCommand.newBuilder().setName("a"));
    ControlCommand byId = undelete(UndeleteNamespaceCommand.newBuilder().setNamespaceId(7));
    assertEquals(1, Formats.neededBy(byName));
    assertEquals(2, Formats.neededBy(byId));
  }

  @Test
  void readersOfAFormatTakeAMessageWithoutWhatCameLater() {
    ControlCommand both =
        undelete(UndeleteNamespaceCommand.newBuilder().setName("a").setNamespaceId(7));
    assertEquals(
        undelete(UndeleteNamespaceCommand.newBuilder().setName("a")), Formats.asOf(1, both));
    assertEquals(both, Formats.asOf(2, both));
  }

  @Test
  void aValueOfAnEnumCountsAsAFieldDoes() {
    ControlCommand server = register(NodeRole.SERVER);
    ControlCommand replayer = register(NodeRole.REPLAYER);
    assertEquals(1, Formats.neededBy(server));
    assertEquals(2, Formats.neededBy(replayer));
    assertEquals(server, Formats.asOf(1, server));
    assertEquals(register(NodeRole.NODE_ROLE_UNSPECIFIED), Formats.asOf(1, replayer));
    assertEquals(replayer, Formats.asOf(2, replayer));
  }

  private static ControlCommand register(NodeRole role) {
    return ControlCommand.newBuilder()
        .setRegisterNode(
            RegisterNodeCommand.newBuilder().setNode(Node.newBuilder().setRole(role).build()))
        .build();
  }

  @Test
  void whatIsNotKnownIsFoundAtAnyDepthAndNotTakenByTheFirstFormat() {
    NamespaceSpec spec = NamespaceSpec.newBuilder().setName("a").build();
    ControlCommand known = create(spec);
    ControlCommand unknown = create(spec.toBuilder().setUnknownFields(UNKNOWN).build());
    assertEquals(Optional.empty(), Formats.unknownField(known));
    assertEquals(Optional.of("NamespaceSpec field 90"), Formats.unknownField(unknown));
    assertEquals(known, Formats.asOf(1, unknown));
  }

  /**
   * Otherwise a cluster in the middle of an upgrade would store what its old release cannot read.
   */
  @ParameterizedTest
  @CsvSource({"d1b5257, 1", "262c6f7, 2", "7d6f1294, 3", "67ff5257, 4"})
  void everyFieldThatWasAddedToStoredMessagesNamesTheFormatThatBroughtIt(String commit, int format)
      throws IOException {
    Set<String> released = released(commit, "field ");
    Set<Descriptor> stored = stored();
    Set<String> unmarked = new TreeSet<>();
    for (Descriptor message : stored) {
      boolean messageIsReleased =
          message.getFields().stream().anyMatch(field -> released.contains(field.getFullName()));
      for (FieldDescriptor field : message.getFields()) {
        int since = field.getOptions().getExtension(FormatProto.sinceFormat);
        boolean marked = since > format && since <= Formats.HIGHEST;
        // The fields of a new message came with the field that holds it.
        if (messageIsReleased && marked == released.contains(field.getFullName())) {
          unmarked.add(field.getFullName());
        }
      }
    }
    assertEquals(Set.of(), unmarked, "since_format of these is missing or wrong");
  }

  /** Otherwise members of two releases would decide differently about one command. */
  @ParameterizedTest
  @CsvSource({"d1b5257, 1", "262c6f7, 2", "7d6f1294, 3", "67ff5257, 4"})
  void everyValueThatWasAddedToStoredEnumsNamesTheFormatThatBroughtIt(String commit, int format)
      throws IOException {
    Set<String> released = released(commit, "value ");
    Set<String> unmarked = new TreeSet<>();
    for (Descriptor message : stored()) {
      for (FieldDescriptor field : message.getFields()) {
        if (field.getJavaType() != FieldDescriptor.JavaType.ENUM) {
          continue;
        }
        List<EnumValueDescriptor> values = field.getEnumType().getValues();
        boolean enumIsReleased =
            values.stream().anyMatch(value -> released.contains(value.getFullName()));
        for (EnumValueDescriptor value : values) {
          int since = value.getOptions().getExtension(FormatProto.valueSinceFormat);
          boolean marked = since > format && since <= Formats.HIGHEST;
          if (enumIsReleased && marked == released.contains(value.getFullName())) {
            unmarked.add(value.getFullName());
          }
        }
        assertFalse(enumIsReleased && field.isRepeated(), field + ": lists are not looked through");
      }
    }
    assertEquals(Set.of(), unmarked, "value_since_format of these is missing or wrong");
  }

  private static Set<String> released(String commit, String what) throws IOException {
    return Files.readAllLines(Path.of("src", "test", "resources", "protocol-" + commit + ".txt"))
        .stream()
        .filter(line -> line.startsWith(what))
        .map(line -> line.split(" ")[1])
        .collect(Collectors.toSet());
  }

  private static Set<Descriptor> stored() {
    Set<Descriptor> stored = new HashSet<>();
    List.of(
            ControlCommand.getDescriptor(),
            ControlSnapshot.getDescriptor(),
            LogRecord.getDescriptor())
        .forEach(root -> reach(root, stored));
    return stored;
  }

  private static void reach(Descriptor message, Set<Descriptor> found) {
    if (found.add(message)) {
      message.getFields().stream()
          .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
          .forEach(field -> reach(field.getMessageType(), found));
    }
  }

  private static ControlCommand undelete(UndeleteNamespaceCommand.Builder command) {
    return ControlCommand.newBuilder().setUndeleteNamespace(command).build();
  }

  private static ControlCommand create(NamespaceSpec spec) {
    return ControlCommand.newBuilder()
        .setCreateNamespace(CreateNamespaceCommand.newBuilder().setSpec(spec))
        .build();
  }
}
