package io.byssus.storage;

import com.google.protobuf.ByteString;
import io.byssus.model.Formats;
import io.byssus.model.parts.PartRules;
import io.byssus.model.parts.PartWriter;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.internal.v1.LoadPart;
import io.byssus.proto.log.v1.LoadFiles;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.NamespaceConfig;
import io.byssus.proto.log.v1.NamespaceRules;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A load into a cluster with one shard, with its parts in memory. */
final class TestLoad implements LoadBuilder.Source {
  final NamespaceRules rules;
  private final List<LoadPart> parts = new ArrayList<>();
  private final Map<LoadPart, byte[]> contents = new HashMap<>();
  long runs;
  long mostPartsOnDisk;

  TestLoad(NamespaceRules rules) {
    this.rules = rules;
  }

  static LoadRecord.Builder record(String key, String value) {
    return LoadRecord.newBuilder()
        .setPartitionKey(LogBuilder.bytes(key))
        .setValue(LogBuilder.bytes(value));
  }

  /** Sorts records as a loader does, and adds them as the next part. */
  TestLoad add(List<LoadRecord> records) throws IOException {
    return addUnsorted(records.stream().sorted(PartRules::compare).toList());
  }

  TestLoad addUnsorted(List<LoadRecord> records) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (PartWriter writer = new PartWriter(bytes)) {
      for (LoadRecord record : records) {
        writer.add(record);
      }
      LoadPart part =
          LoadPart.newBuilder().setSha256(writer.finish()).setSize(bytes.size()).build();
      parts.add(part);
      contents.put(part, bytes.toByteArray());
    }
    return this;
  }

  LogRecord.Builder announcement() {
    return withRules(rules)
        .setFormatVersion(Formats.HIGHEST)
        .setLoadFiles(LoadFiles.newBuilder().setManifestSha256(ByteString.copyFrom(new byte[32])));
  }

  NamespaceRules sealed() {
    return rules.toBuilder().setVersion(2).build();
  }

  LogRecord.Builder mark() {
    return withRules(sealed()).setNamespaceConfig(NamespaceConfig.getDefaultInstance());
  }

  private static LogRecord.Builder withRules(NamespaceRules rules) {
    return LogRecord.newBuilder()
        .setNamespaceId(rules.getNamespaceId())
        .setRulesVersion(rules.getVersion())
        .setNamespaceRules(rules);
  }

  /** Builds the files of a shard's only pending load in a new folder of {@code work}. */
  void build(Shard shard, Path work, NodeStorage node) throws IOException {
    PendingLoad load = shard.loads().pending().get(0);
    Path directory = Files.createTempDirectory(work, "build");
    new LoadBuilder(load, 1, directory, node, this).run(parts);
    shard.loads().add(load, directory);
  }

  @Override
  public void download(LoadPart part, Path file) throws IOException {
    Files.write(file, contents.get(part));
    String[] held = file.getParent().toFile().list((folder, name) -> name.endsWith(".part"));
    mostPartsOnDisk = Math.max(mostPartsOnDisk, held.length);
  }

  @Override
  public String name(LoadPart part) {
    return "number " + (parts.indexOf(part) + 1);
  }

  @Override
  public void written(long bytes) {
    runs++;
  }

  @Override
  public void read(long bytes) {}
}
