package io.byssus.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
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
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
   * The numbers are those of the releases, and never change.
   */
  @ParameterizedTest
  @CsvSource({"1, 154", "2, 272", "3, 481", "4, 550", "5, 690"})
  void nothingIsAddedToAReleasedFormat(int format, int fieldsAndValues) {
    Set<String> stored = new TreeSet<>();
    addStored(ControlCommand.getDescriptor(), format, stored);
    addStored(ControlSnapshot.getDescriptor(), format, stored);
    addStored(LogRecord.getDescriptor(), format, stored);
    assertEquals(
        fieldsAndValues,
        stored.size(),
        "mark each new field with since_format, and each new value with value_since_format");
  }

  private static void addStored(Descriptor message, int format, Set<String> names) {
    for (FieldDescriptor field : message.getFields()) {
      int since = field.getOptions().getExtension(FormatProto.sinceFormat);
      assertTrue(since <= Formats.HIGHEST, field.getFullName());
      if (since > format || !names.add(field.getFullName())) {
        continue;
      }
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        addStored(field.getMessageType(), format, names);
      } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
        assertFalse(field.isRepeated(), field + ": Formats does not examine lists of values");
        field.getEnumType().getValues().stream()
            .filter(
                value -> value.getOptions().getExtension(FormatProto.valueSinceFormat) <= format)
            .forEach(value -> names.add(value.getFullName()));
      }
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
