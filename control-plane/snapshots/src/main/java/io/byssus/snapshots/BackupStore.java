package io.byssus.snapshots;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.Backup;
import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The backups of one cluster in an object store: {@code CLUSTER-ID/backups/NUMBER}. A backup's file
 * holds the control plane's state and names one snapshot of every shard, so the store alone
 * suffices to list, verify and restore backups.
 */
public final class BackupStore {
  private static final int MAX_FILE_BYTES = 256 << 20;

  private final ObjectStore store;
  private final String clusterId;
  private final String prefix;

  /** The backups of a cluster. */
  public BackupStore(ObjectStore store, String clusterId) {
    this.store = store;
    this.clusterId = clusterId;
    this.prefix = clusterId + "/backups/";
  }

  /** The backups of every cluster that has any in the store, by cluster id. */
  public static List<BackupStore> ofAllClusters(ObjectStore store) throws IOException {
    List<BackupStore> all = new ArrayList<>();
    for (String folder : store.folders()) {
      BackupStore backups = new BackupStore(store, folder);
      if (folder.matches(BackupUrl.CLUSTER_ID) && !backups.numbers().isEmpty()) {
        all.add(backups);
      }
    }
    return all;
  }

  /** The cluster's id. */
  public String clusterId() {
    return clusterId;
  }

  /** The snapshots of one of the cluster's shards. */
  public SnapshotStore shard(int shard) {
    return new SnapshotStore(store, clusterId, shard);
  }

  /** The URL of a backup. */
  public String url(long number) {
    return store.url() + "/" + prefix + number;
  }

  /** The numbers of the backups whose files exist. */
  public NavigableSet<Long> numbers() throws IOException {
    NavigableSet<Long> numbers = new TreeSet<>();
    for (String name : store.list(prefix).keySet()) {
      if (name.matches(BackupUrl.NUMBER)) {
        numbers.add(Long.parseLong(name));
      }
    }
    return numbers;
  }

  /** Stores a backup's file. */
  public void write(BackupFile file) throws IOException {
    byte[] body = file.toByteArray();
    store.put(
        prefix + file.getBackup().getNumber(), Bytes.concat(Hashes.of(body).toByteArray(), body));
  }

  /**
   * Reads a backup's file.
   *
   * @throws DamagedObjectException if it is missing or damaged
   * @throws IOException also if a newer release wrote it
   */
  public BackupFile read(long number) throws IOException {
    String folder = store.url() + "/" + prefix;
    byte[] bytes;
    try (InputStream in = store.get(prefix + number)) {
      bytes = in.readNBytes(MAX_FILE_BYTES);
    } catch (NoSuchFileException e) {
      throw DamagedObjectException.missing(folder, Long.toString(number));
    } catch (IOException e) {
      throw StoreFailure.isArchived(e)
          ? DamagedObjectException.archived(folder, Long.toString(number), true)
          : e;
    }
    int split = Math.min(Hashes.BYTES, bytes.length);
    byte[] body = Arrays.copyOfRange(bytes, split, bytes.length);
    if (!Hashes.of(body).equals(ByteString.copyFrom(bytes, 0, split))) {
      throw DamagedObjectException.corrupt(
          folder, Long.toString(number), "its SHA-256 hash does not match");
    }
    BackupFile file;
    try {
      file = BackupFile.parseFrom(body);
    } catch (InvalidProtocolBufferException e) {
      throw DamagedObjectException.corrupt(folder, Long.toString(number), "it is not a backup");
    }
    if (file.getState().getFormatVersion() > Formats.HIGHEST) {
      throw new IOException(
          "backup %s has format %d, and this release reads formats up to %d; use a newer release"
              .formatted(url(number), file.getState().getFormatVersion(), Formats.HIGHEST));
    }
    if (file.getBackup().getNumber() != number) {
      throw DamagedObjectException.corrupt(
          folder, Long.toString(number), "it holds backup " + file.getBackup().getNumber());
    }
    return file;
  }

  /** Deletes a backup's file if it exists. Its snapshots are not deleted. */
  public void delete(long number) throws IOException {
    store.delete(prefix + number);
  }

  /** Converts a backup to its public form. */
  public Backup describe(StoredBackup backup) {
    List<ShardSnapshot> snapshots = backup.getSnapshotsList();
    long completedMs = backup.getStored() ? backup.getCompletedMs() : 0;
    return Backup.newBuilder()
        .setNumber(backup.getNumber())
        .setUrl(url(backup.getNumber()))
        .setStartedMs(backup.getStartedMs())
        .setCompletedMs(completedMs)
        .setExpiresMs(completedMs == 0 ? 0 : completedMs + backup.getKeepMs())
        .setScheduled(backup.getOperation() == 0)
        .setBytes(snapshots.stream().mapToLong(ShardSnapshot::getBytes).sum())
        .setNewDataBytes(snapshots.stream().mapToLong(ShardSnapshot::getNewDataBytes).sum())
        .build();
  }
}
