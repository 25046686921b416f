package io.byssus.tables.subscriptions;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.keys.RowKey;
import io.byssus.proto.changes.v1.Change;
import io.byssus.proto.changes.v1.ChangeKind;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads the records of a table's topic as subscribers get them: rows before and after. */
final class ChangeReader {
  private static final JsonFactory JSON = new JsonFactory();

  private ChangeReader() {}

  /**
   * A change as it was read. It has no kind where nothing has happened to the table, as of a
   * watermark.
   *
   * @param change all but its table, generation and place in the topic
   * @param row the row's key in the store; empty where the change is the table's
   * @param committed where the database committed it
   * @param gap names the period of changes that the topic lacks at this record
   */
  record ReadChange(
      Change.Builder change, Optional<RowKey> row, CommitPosition committed, Optional<String> gap) {
    ReadChange(Change.Builder change, Optional<RowKey> row, CommitPosition committed) {
      this(change, row, committed, Optional.empty());
    }

    /** Whether its time is a commit's. A delete without the old row may come from a snapshot. */
    boolean isLogged() {
      return change.getKind() == ChangeKind.WRITTEN
          ? !change.getSnapshot()
          : !change.getBefore().isEmpty();
    }
  }

  /**
   * Reads a record.
   *
   * @param value null: a tombstone, which is read as a deletion
   * @param partialEnds whether to report the end of a snapshot of some rows, which other
   *     subscribers would apply to all rows
   * @throws IllegalArgumentException if no change source writes such a record
   */
  static ReadChange read(byte[] key, byte[] value, boolean partialEnds) {
    TableRecord record = TableRecordReader.read(key, value);
    var change = Change.newBuilder();
    if (record instanceof TableRecord.EndOfSnapshot end) {
      if (partialEnds || end.partitionKeys().isEmpty()) {
        change.setKind(ChangeKind.SNAPSHOT_ENDED).setSnapshotBegin(end.begin());
      }
      if (!end.partitionKeys().isEmpty()) {
        var keys = JsonNodeFactory.instance.arrayNode();
        end.partitionKeys().forEach(each -> keys.add(RowKey.firstColumn(each)));
        change.setKey(keys.toString());
      }
      return new ReadChange(change, Optional.empty(), CommitPosition.UNKNOWN);
    }
    if (record instanceof TableRecord.Truncated) {
      change.setKind(ChangeKind.TRUNCATED);
      return new ReadChange(change, Optional.empty(), CommitPosition.UNKNOWN);
    }
    if (record instanceof TableRecord.Watermark watermark) {
      Optional<String> gap = Optional.of(watermark.text()).filter(SkippedChanges::isWarning);
      return new ReadChange(change, Optional.empty(), CommitPosition.UNKNOWN, gap);
    }
    change.setKey(text(key, 0, key.length));
    RowKey row;
    if (record instanceof TableRecord.Written written) {
      row = written.key();
      change.setKind(ChangeKind.WRITTEN);
      written.expires().ifPresent(time -> change.setExpiresMs(time.toEpochMilli()));
    } else if (record instanceof TableRecord.TooLarge large) {
      row = large.key();
      change.setKind(ChangeKind.WRITTEN).setAfterBytes(TableRecord.TooLarge.marker(large.bytes()));
    } else {
      row = ((TableRecord.Deleted) record).key();
      change.setKind(ChangeKind.DELETED);
    }
    CommitPosition committed = CommitPosition.UNKNOWN;
    if (value != null) {
      try (JsonParser parser = JSON.createParser(value)) {
        committed = readEnvelope(parser, value, change);
      } catch (IOException e) {
        throw new IllegalArgumentException("not a valid change record: " + e, e);
      }
    }
    return new ReadChange(change, Optional.of(row), committed);
  }

  private static CommitPosition readEnvelope(JsonParser parser, byte[] value, Change.Builder change)
      throws IOException {
    CommitPosition committed = CommitPosition.UNKNOWN;
    boolean update = false;
    parser.nextToken();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String field = parser.currentName();
      JsonToken token = parser.nextToken();
      if (token == JsonToken.START_OBJECT && field.equals("source")) {
        committed = readSource(parser, change);
      } else if (token == JsonToken.START_OBJECT) {
        int from = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren();
        int to = (int) parser.currentLocation().getByteOffset();
        switch (field) {
          case "before" -> change.setBefore(text(value, from, to));
          case "after" -> change.setAfter(text(value, from, to));
          default -> {}
        }
      } else if (field.equals("op")) {
        change.setSnapshot(parser.getText().equals("r"));
        update = parser.getText().equals("u");
      } else {
        parser.skipChildren();
      }
    }
    change.setBeforeUnknown(update && change.getBefore().isEmpty());
    return committed;
  }

  private static CommitPosition readSource(JsonParser parser, Change.Builder change)
      throws IOException {
    long file = 0;
    long position = 0;
    int row = 0;
    long server = 0;
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String field = parser.currentName();
      JsonToken token = parser.nextToken();
      if (!token.isScalarValue() || token == JsonToken.VALUE_NULL) {
        parser.skipChildren();
        continue;
      }
      switch (field) {
        case "ts_ms" -> change.setCommitMs(parser.getValueAsLong());
        case "file" -> file = CommitPosition.fileNumber(parser.getText());
        case "timeline" -> file = parser.getValueAsLong();
        case "pos", "lsn" -> position = parser.getValueAsLong();
        case "row" -> row = parser.getValueAsInt();
        case "server" -> server = parser.getValueAsLong();
        default -> {}
      }
    }
    return new CommitPosition(file, position, row, server);
  }

  private static String text(byte[] json, int from, int to) {
    return new String(json, from, to - from, StandardCharsets.UTF_8);
  }
}
