package io.byssus.signals.events;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.byssus.expressions.JsonValues;
import io.byssus.files.DataFile;
import io.byssus.files.FileStore;
import io.byssus.parquet.ParquetFile;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** The events of a file in S3, with the columns of its {@code column=value} folders. */
public final class LakeFile implements HistoryFile {
  private final HistoryFile rows;
  private final Map<String, String> partition;

  /** Opens a file. Warehouses omit file extensions, so the content decides the format. */
  public LakeFile(FileStore store, DataFile file) throws IOException {
    partition = file.partition();
    partition.values().removeIf(Objects::isNull);
    rows = open(store, file.entry());
  }

  private static HistoryFile open(FileStore store, FileStore.Entry file) throws IOException {
    if (!file.address().endsWith(".parquet")) {
      var in = new PushbackInputStream(store.open(file), ParquetFile.SIGNATURE_BYTES);
      byte[] signature = in.readNBytes(ParquetFile.SIGNATURE_BYTES);
      if (!ParquetFile.isParquet(signature)) {
        in.unread(signature);
        return new JsonLines(in, file.address());
      }
      in.close();
    }
    return new ParquetEvents("the file", store.channel(file));
  }

  @Override
  public byte[] next() throws IOException {
    byte[] event = rows.next();
    return event == null || partition.isEmpty() ? event : withPartition(event);
  }

  /** Joins the texts, so that no number is rounded. */
  private byte[] withPartition(byte[] event) {
    Map<String, Object> fields;
    try {
      fields = JsonValues.readObject(event);
    } catch (IllegalArgumentException e) {
      // It becomes a dead letter with this reason.
      return event;
    }
    Map<String, String> added = new LinkedHashMap<>(partition);
    added.keySet().removeAll(fields.keySet());
    if (added.isEmpty() || fields.isEmpty()) {
      return event;
    }
    String own = new String(event, ISO_8859_1);
    String more = new String(JsonValues.write(added), ISO_8859_1);
    return (own.substring(0, own.lastIndexOf('}')) + "," + more.substring(1)).getBytes(ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
