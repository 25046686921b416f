package io.byssus.storage;

import io.byssus.model.parts.InvalidPartException;
import io.byssus.model.parts.PartReader;
import io.byssus.model.parts.PartRules;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.internal.v1.LoadPart;
import io.byssus.storage.sort.MergedRows;
import io.byssus.storage.sort.Row;
import io.byssus.storage.sort.RowSorter;
import io.byssus.storage.sort.SortedRows;
import io.byssus.storage.sort.TableWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Turns one shard's parts into the files that the shard ingests at the load's mark. The rows depend
 * only on the {@link PendingLoad} and the parts, so they are equal on all replicas. Memory is
 * bounded; the disk holds at most the parts and the result. Used once, by one thread.
 */
public final class LoadBuilder {
  private static final long FILE_BYTES = 64 << 20;
  private static final long SORT_BYTES = 16 << 20;

  private final PendingLoad load;
  private final ShardNamespace namespace;
  private final PartRules rules;
  private final Path directory;
  private final NodeStorage node;
  private final Source source;
  private int files;
  private long highestVersion;
  private boolean expires;

  /** Supplies the parts, and observes the work. Any exception aborts the build. */
  public interface Source extends RowSorter.Listener {
    /** Writes a part into a file. Reading it is then reported like reading a run. */
    void download(LoadPart part, Path file) throws IOException;

    /** The name of a part in messages. */
    String name(LoadPart part);
  }

  /** A build in an empty directory, which the caller deletes after a failure. */
  public LoadBuilder(
      PendingLoad load, int shardCount, Path directory, NodeStorage node, Source source) {
    this.load = load;
    this.namespace = load.namespace();
    this.rules = new PartRules(load.id(), shardCount, namespace.byVersion());
    this.directory = directory;
    this.node = node;
    this.source = source;
  }

  /**
   * Fills the directory for {@link ShardLoads#add}.
   *
   * @param parts the shard's parts, in the manifest's order
   * @throws InvalidLoadException if a part breaks a rule
   */
  public void run(List<LoadPart> parts) throws IOException {
    try (RowSorter unordered = sorter()) {
      try (RowSorter earlier = sorter();
          MergedRows all = new MergedRows()) {
        int rest = mergeFirstParts(parts, earlier);
        earlier.drainTo(all);
        open(parts.subList(rest, parts.size()), all);
        writeRecords(new LoadedRecords(all, namespace), unordered);
      }
      writeSorted(unordered);
    }
    BuiltLoad.write(directory, highestVersion, expires);
  }

  /** Merges as few parts into runs as leave one merge for the rest, and returns their number. */
  private int mergeFirstParts(List<LoadPart> parts, RowSorter runs) throws IOException {
    int done = 0;
    int excess = parts.size() - MergedRows.MAX_SOURCES;
    while (excess > 0 && done < parts.size()) {
      int count = Math.min(Math.min(MergedRows.MAX_SOURCES, excess + 1), parts.size() - done);
      try (MergedRows group = new MergedRows()) {
        open(parts.subList(done, done + count), group);
        runs.addSorted(new LoadedRecords(group, namespace).asRows());
      }
      done += count;
      excess -= count - 1;
    }
    return done;
  }

  private void open(List<LoadPart> group, MergedRows target) throws IOException {
    for (LoadPart part : group) {
      Path file = newFile(".part");
      source.download(part, file);
      target.add(new PartRows(part, file));
    }
  }

  /** The keys of older values and of the expiry index have another order than the records. */
  private void writeRecords(LoadedRecords records, RowSorter unordered) throws IOException {
    try (TableWriter current = writer();
        TableWriter past = writer()) {
      while (records.advance()) {
        byte[] key = records.key();
        RecordState state = records.state().at(load.clockMillis());
        List<VersionEntry> older = state.past();
        if (state.current().isPresent()) {
          current.write(key, RecordRows.encodeCurrent(state.current().get(), !older.isEmpty()));
        }
        if (!older.isEmpty()) {
          past.write(ShardKeys.past(key), RecordRows.encodePast(older));
          addOlderValues(key, older, unordered);
        }
        if (state.dueMillis() != 0) {
          expires = true;
          unordered.add(new Row(ShardKeys.expiry(key, state.dueMillis()), new byte[0]));
        }
      }
      current.finish();
      past.finish();
    }
  }

  private static void addOlderValues(byte[] key, List<VersionEntry> older, RowSorter unordered)
      throws IOException {
    for (VersionEntry entry : older) {
      if (!entry.deleted()) {
        byte[] value = RecordRows.encodeOlderValue(entry.value());
        unordered.add(new Row(ShardKeys.olderValue(key, entry.version()), value));
      }
    }
  }

  private void writeSorted(RowSorter unordered) throws IOException {
    try (MergedRows rows = new MergedRows();
        TableWriter olderValues = writer();
        TableWriter index = writer()) {
      unordered.drainTo(rows);
      for (Row row = rows.next(); row != null; row = rows.next()) {
        (row.key()[0] == ShardKeys.EXPIRY ? index : olderValues).write(row.key(), row.value());
      }
      olderValues.finish();
      index.finish();
    }
  }

  private RowSorter sorter() {
    return new RowSorter(() -> newFile(".run"), SORT_BYTES, source);
  }

  private TableWriter writer() {
    return new TableWriter(node.options(), () -> newFile(".sst"), FILE_BYTES);
  }

  private Path newFile(String suffix) {
    return directory.resolve(++files + suffix);
  }

  /** The records of a downloaded part. Deletes the file when it is closed. */
  private final class PartRows implements SortedRows {
    private final LoadPart part;
    private final Path file;
    private final PartReader reader;
    private long reportedBytes;

    PartRows(LoadPart part, Path file) throws IOException {
      this.part = part;
      this.file = file;
      this.reader =
          new PartReader(Files.newInputStream(file), rules, part.getShard(), part.getSha256());
    }

    @Override
    public Row next() throws IOException {
      Optional<LoadRecord> next;
      try {
        next = reader.next();
      } catch (InvalidPartException e) {
        throw new InvalidLoadException(
            "part " + source.name(part) + " cannot be loaded: " + e.getMessage());
      }
      if (reader.bytesRead() != reportedBytes) {
        source.read(reader.bytesRead() - reportedBytes);
        reportedBytes = reader.bytesRead();
      }
      return next.isPresent() ? row(next.get()) : null;
    }

    private Row row(LoadRecord record) {
      long clock = load.clockMillis();
      long expiry = namespace.expiresMillis(record.hasLifetime(), record.getLifetime(), clock);
      if (Long.compareUnsigned(record.getVersion(), highestVersion) > 0) {
        highestVersion = record.getVersion();
      }
      return LoadedRecords.row(
          ShardKeys.record(load.id(), record.getPartitionKey(), record.getSortKey()),
          namespace.byVersion()
              ? namespace.versionedPut(record.getVersion(), expiry, record.getValue(), clock)
              : VersionEntry.put(load.position(), expiry, 0, record.getValue()));
    }

    @Override
    public void close() throws IOException {
      reader.close();
      Files.delete(file);
    }
  }
}
