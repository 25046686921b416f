package io.byssus.snapshots;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.common.io.ByteStreams;
import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.SnapshotFile;
import io.byssus.proto.internal.v1.SnapshotManifest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The snapshots of one shard in an object store: {@code CLUSTER-ID/shards/N/SEQUENCE-RANDOM/FILE}.
 *
 * <p>A snapshot is a manifest that lists RocksDB files with their hashes, and the catalog holds the
 * manifest's hash. Every read checks these hashes, so a wrong or damaged store causes a {@link
 * DamagedObjectException} and never wrong data. Objects are named relative to the shard's folder.
 */
public final class SnapshotStore {
  private static final String MANIFEST = "manifest";
  private static final String DAMAGED = ".damaged";
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,99}";
  private static final Pattern FILE = Pattern.compile(NAME);
  private static final Pattern OBJECT = Pattern.compile("(\\d{1,18})-[0-9a-f]{16}/" + NAME);
  private static final int MAX_MANIFEST_BYTES = 64 << 20;

  private final ObjectStore store;
  private final String prefix;

  /** The snapshots of a shard of a cluster. */
  public SnapshotStore(ObjectStore store, String clusterId, int shard) {
    this.store = store;
    this.prefix = clusterId + "/shards/" + shard + "/";
  }

  /** The object that holds a snapshot's manifest. */
  public static String manifestOf(ShardSnapshot snapshot) {
    return snapshot.getFolder() + "/" + MANIFEST;
  }

  /**
   * The sequence of the snapshot that uploaded an object; empty if the name is not a snapshot's.
   */
  public static OptionalLong sequenceOf(String object) {
    Matcher name = OBJECT.matcher(object);
    return name.matches() ? OptionalLong.of(Long.parseLong(name.group(1))) : OptionalLong.empty();
  }

  /** The size of every object of the shard. */
  public SortedMap<String, Long> list() throws IOException {
    return store.list(prefix);
  }

  /** Deletes an object if it exists. */
  public void delete(String object) throws IOException {
    store.delete(prefix + object);
  }

  /** The empty object whose presence records that another object has the wrong content. */
  public static String damageMarkOf(String object) {
    return object + DAMAGED;
  }

  /** Records that an object has the wrong content, so that {@link #requireComplete} rejects it. */
  public void markDamaged(String object) throws IOException {
    store.put(prefix + damageMarkOf(object), new byte[0]);
  }

  /** The URL of an object. */
  public String url(String object) {
    return store.url() + "/" + prefix + object;
  }

  /** Reads a snapshot's manifest. */
  public SnapshotManifest manifest(ShardSnapshot snapshot) throws IOException {
    return parse(snapshot, manifestBytes(snapshot));
  }

  private byte[] manifestBytes(ShardSnapshot snapshot) throws IOException {
    String object = manifestOf(snapshot);
    try (InputStream in = open(object)) {
      byte[] bytes = in.readNBytes(MAX_MANIFEST_BYTES);
      DamagedObjectException.requireHash(
          url(""), object, snapshot.getManifestSha256(), Hashes.of(bytes));
      return bytes;
    }
  }

  private SnapshotManifest parse(ShardSnapshot snapshot, byte[] bytes) throws IOException {
    SnapshotManifest manifest;
    try {
      manifest = SnapshotManifest.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw DamagedObjectException.corrupt(url(""), manifestOf(snapshot), "it is not a manifest");
    }
    Set<String> names = new HashSet<>();
    for (SnapshotFile file : manifest.getFilesList()) {
      // A backup may come from another cluster, and these names become paths.
      if (!isFileName(file.getName())
          || !names.add(file.getName())
          || sequenceOf(file.getObject()).isEmpty()) {
        throw DamagedObjectException.corrupt(
            url(""), manifestOf(snapshot), "it lists an invalid file name");
      }
      if (file.getSize() < 0 || file.getSize() == Long.MAX_VALUE) {
        throw DamagedObjectException.corrupt(
            url(""), manifestOf(snapshot), "it lists an invalid file size");
      }
    }
    return manifest;
  }

  /** Checks that a listing has every object of a manifest, with its size and not marked. */
  public void requireComplete(SnapshotManifest manifest, Map<String, Long> listing)
      throws DamagedObjectException {
    for (SnapshotFile file : manifest.getFilesList()) {
      Long size = listing.get(file.getObject());
      if (size == null) {
        throw DamagedObjectException.missing(url(""), file.getObject());
      }
      if (size == ObjectStore.ARCHIVED) {
        throw DamagedObjectException.archived(url(""), file.getObject(), false);
      }
      if (size != file.getSize()) {
        throw DamagedObjectException.corrupt(
            url(""), file.getObject(), "it has " + size + " bytes instead of " + file.getSize());
      }
      if (listing.containsKey(damageMarkOf(file.getObject()))) {
        throw DamagedObjectException.corrupt(
            url(""),
            file.getObject(),
            "its hash does not match; if you repair it, also delete "
                + url(damageMarkOf(file.getObject())));
      }
    }
  }

  /**
   * Checks that a snapshot is complete.
   *
   * @param deep whether every object is also read and hashed
   */
  public void verify(ShardSnapshot snapshot, boolean deep, Progress progress) throws IOException {
    SnapshotManifest manifest = manifest(snapshot);
    requireComplete(manifest, list());
    if (deep) {
      for (SnapshotFile file : manifest.getFilesList()) {
        read(file, OutputStream.nullOutputStream(), progress);
      }
    }
  }

  /** Downloads a snapshot's files into an existing directory, and syncs each. */
  public void download(ShardSnapshot snapshot, Path directory, Progress progress)
      throws IOException {
    for (SnapshotFile file : manifest(snapshot).getFilesList()) {
      download(file, directory.resolve(file.getName()), progress);
    }
  }

  private void download(SnapshotFile file, Path target, Progress progress) throws IOException {
    try (FileChannel out = FileChannel.open(target, CREATE, TRUNCATE_EXISTING, WRITE)) {
      read(file, Channels.newOutputStream(out), progress);
      out.force(true);
    }
  }

  /**
   * Copies a snapshot to another cluster's folder, and checks every hash on the way. A snapshot
   * that an earlier attempt has copied is skipped.
   *
   * @param buffer a local file that holds one object at a time
   */
  public void copyTo(SnapshotStore target, ShardSnapshot snapshot, Path buffer, Progress progress)
      throws IOException {
    byte[] manifest = manifestBytes(snapshot);
    Map<String, Long> present = target.list();
    try {
      for (SnapshotFile file : parse(snapshot, manifest).getFilesList()) {
        if (present.getOrDefault(file.getObject(), -1L) == file.getSize()) {
          progress.advance(file.getSize());
        } else {
          download(file, buffer, progress);
          target.put(file.getObject(), buffer);
        }
      }
    } finally {
      Files.deleteIfExists(buffer);
    }
    target.put(manifestOf(snapshot), manifest);
  }

  /** Whether a snapshot may contain a file of this name. */
  static boolean isFileName(String name) {
    return FILE.matcher(name).matches() && !name.equals(MANIFEST);
  }

  void put(String object, Path file) throws IOException {
    store.put(prefix + object, file);
  }

  void put(String object, byte[] content) throws IOException {
    store.put(prefix + object, content);
  }

  private void read(SnapshotFile file, OutputStream out, Progress progress) throws IOException {
    try (InputStream in = open(file.getObject())) {
      // One more byte reveals an oversized object, which could otherwise fill the disk.
      InputStream limited = ByteStreams.limit(in, file.getSize() + 1);
      DamagedObjectException.requireHash(
          url(""), file.getObject(), file.getSha256(), Hashes.copy(limited, out, progress));
    }
  }

  private InputStream open(String object) throws IOException {
    if (sequenceOf(object).isEmpty()) {
      throw DamagedObjectException.corrupt(url(""), object, "its name is invalid");
    }
    return DamagedObjectException.open(store, prefix, object);
  }
}
