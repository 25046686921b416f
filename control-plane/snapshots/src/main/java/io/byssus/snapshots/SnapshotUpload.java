package io.byssus.snapshots;

import com.google.protobuf.ByteString;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotFile;
import io.byssus.proto.internal.v1.SnapshotManifest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * One attempt to upload a snapshot. Each attempt has a folder of its own, because a request of an
 * abandoned attempt may still reach the store. Not thread-safe.
 */
public final class SnapshotUpload {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final SnapshotStore store;
  private final ShardSnapshot.Builder snapshot;
  private final SnapshotManifest.Builder manifest = SnapshotManifest.newBuilder();
  private final Map<ByteString, String> objectsByHash = new HashMap<>();
  private final List<String> uploaded = new ArrayList<>();

  /** Begins an attempt for the snapshot with this sequence. */
  public SnapshotUpload(SnapshotStore store, long sequence) {
    this.store = store;
    this.snapshot =
        ShardSnapshot.newBuilder()
            .setSequence(sequence)
            .setFolder(sequence + "-" + HexFormat.of().toHexDigits(RANDOM.nextLong()));
  }

  /** Returns the SHA-256 hash of a file. */
  public static ByteString hash(Path file, Progress progress) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Hashes.copy(in, OutputStream.nullOutputStream(), progress);
    }
  }

  /**
   * Reuses the objects of the shard's newest snapshot; those of an older one may be deleted at any
   * time. Files are matched by hash, because equal names on two replicas hold different data.
   */
  public void reuse(SnapshotManifest newest) {
    newest.getFilesList().forEach(file -> objectsByHash.put(file.getSha256(), file.getObject()));
  }

  /** Adds all files of another snapshot, without copying their objects. */
  void include(SnapshotManifest other) {
    manifest.addAllFiles(other.getFilesList());
    other.getFilesList().forEach(file -> snapshot.setBytes(snapshot.getBytes() + file.getSize()));
  }

  /**
   * Adds a file to the snapshot.
   *
   * @param data whether it is a data file, as opposed to RocksDB's metadata
   * @return whether it had to be uploaded
   */
  public boolean add(Path file, ByteString sha256, boolean data) throws IOException {
    String name = file.getFileName().toString();
    if (!SnapshotStore.isFileName(name)) {
      // Otherwise the upload would succeed, and every read would reject the manifest.
      throw new IOException("a snapshot cannot contain a file named '" + name + "'");
    }
    long size = Files.size(file);
    String object = objectsByHash.get(sha256);
    boolean isNew = object == null;
    if (isNew) {
      object = snapshot.getFolder() + "/" + name;
      uploaded.add(object);
      store.put(object, file);
      snapshot.setNewDataBytes(snapshot.getNewDataBytes() + (data ? size : 0));
    }
    snapshot.setBytes(snapshot.getBytes() + size);
    manifest.addFiles(
        SnapshotFile.newBuilder().setName(name).setObject(object).setSize(size).setSha256(sha256));
    return isNew;
  }

  /** Uploads the manifest, and returns the snapshot with its sequence, folder, hash and sizes. */
  public ShardSnapshot.Builder finish() throws IOException {
    byte[] bytes = manifest.build().toByteArray();
    snapshot.setManifestSha256(Hashes.of(bytes));
    String object = SnapshotStore.manifestOf(snapshot.build());
    uploaded.add(object);
    store.put(object, bytes);
    return snapshot;
  }

  /** Deletes the uploaded files of an attempt that was not finished. */
  public void discard() throws IOException {
    for (String object : uploaded) {
      store.delete(object);
    }
  }
}
