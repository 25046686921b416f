package io.byssus.signals.events;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.events.ProtobufValues;
import io.byssus.signals.spec.ProtobufType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads messages of a type that a descriptor set describes. Thread-safe. */
public final class ProtobufEvents {
  private final Descriptor type;

  private ProtobufEvents(Descriptor type) {
    this.type = type;
  }

  /**
   * Looks up a type.
   *
   * @throws IllegalArgumentException where it is not there; the message names the reason and the
   *     next step
   */
  static ProtobufEvents read(Path folder, ProtobufType wanted) {
    Path file = folder.resolve(wanted.file());
    Map<String, FileDescriptorProto> files = new HashMap<>();
    try {
      FileDescriptorSet.parseFrom(Files.readAllBytes(file))
          .getFileList()
          .forEach(one -> files.put(one.getName(), one));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          file + " is not a descriptor set; create one with protoc --descriptor_set_out", e);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          file + " cannot be read: put it there on every replayer (" + e + ")", e);
    }
    Map<String, FileDescriptor> built = new HashMap<>();
    for (String name : files.keySet()) {
      for (Descriptor message : messages(build(name, files, built, file).getMessageTypes())) {
        if (message.getFullName().equals(wanted.message())) {
          return new ProtobufEvents(message);
        }
      }
    }
    throw new IllegalArgumentException(file + " has no message type " + wanted.message());
  }

  private static List<Descriptor> messages(List<Descriptor> outer) {
    List<Descriptor> all = new ArrayList<>(outer);
    outer.forEach(message -> all.addAll(messages(message.getNestedTypes())));
    return all;
  }

  private static FileDescriptor build(
      String name,
      Map<String, FileDescriptorProto> files,
      Map<String, FileDescriptor> built,
      Path set) {
    FileDescriptor known = built.get(name);
    if (known != null) {
      return known;
    }
    FileDescriptorProto file = files.get(name);
    if (file == null) {
      throw new IllegalArgumentException(
          set + " lacks " + name + ", which it imports: run protoc with --include_imports");
    }
    List<FileDescriptor> imports = new ArrayList<>();
    file.getDependencyList().forEach(other -> imports.add(build(other, files, built, set)));
    try {
      FileDescriptor descriptor =
          FileDescriptor.buildFrom(file, imports.toArray(FileDescriptor[]::new));
      built.put(name, descriptor);
      return descriptor;
    } catch (DescriptorValidationException e) {
      throw new IllegalArgumentException(set + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads a message, as {@link ProtobufValues} gives it.
   *
   * @throws IllegalArgumentException where it is none of the type
   */
  public Map<String, Object> read(byte[] message, boolean exactDecimals) {
    try {
      return ProtobufValues.of(DynamicMessage.parseFrom(type, message), exactDecimals);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          "it is not a valid " + type.getFullName() + ": " + e.getMessage(), e);
    }
  }
}
