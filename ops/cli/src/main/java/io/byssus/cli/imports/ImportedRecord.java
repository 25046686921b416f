package io.byssus.cli.imports;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.text.BytesJson;
import io.byssus.client.OperationOptions;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A record as it is to be written.
 *
 * @param line the line on which its row begins
 * @param version unsigned; empty where the log gives the version
 * @param expires empty: never, or as the namespace has it
 * @param unending whether it lives without end, whatever the namespace's default
 */
public record ImportedRecord(
    long line,
    byte[] partitionKey,
    byte[] sortKey,
    byte[] value,
    OptionalLong version,
    Optional<Instant> expires,
    boolean unending) {
  /** Version and lifetime of its write. */
  public OperationOptions operation() {
    OperationOptions operation = OperationOptions.defaults();
    if (version.isPresent()) {
      operation = operation.withVersion(version.getAsLong());
    }
    if (expires.isPresent()) {
      return operation.withExpiry(expires.get());
    }
    return unending ? operation.withoutExpiry() : operation;
  }

  /** The record as {@code byssus export} would write it. */
  public ObjectNode json() {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    BytesJson.put(object, "partition_key", partitionKey);
    BytesJson.put(object, "sort_key", sortKey);
    BytesJson.put(object, "value", value);
    version.ifPresent(v -> object.put("version", Long.toUnsignedString(v)));
    expires.ifPresent(moment -> object.put("expires", moment.toString()));
    return object;
  }
}
