package io.byssus.snapshots;

import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import io.byssus.proto.internal.v1.LoadManifest;
import io.byssus.proto.internal.v1.LoadPart;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The objects of one load from files: the parts {@code CLUSTER-ID/loads/ID/SHARD/SHA256}, and the
 * manifest {@code CLUSTER-ID/loads/ID/manifest/SHA256}. An object is named by its hash, so a
 * repeated or late upload cannot change it. Every read checks the hash, and throws a {@link
 * DamagedObjectException} for a missing or changed object. Thread-safe.
 */
public final class LoadStore {
  private static final int MAX_MANIFEST_BYTES = 64 << 20;

  private final ObjectStore store;
  private final String prefix;

  /** The load into a staging namespace. */
  public LoadStore(ObjectStore store, String clusterId, int namespaceId) {
    this.store = store;
    this.prefix = folder(clusterId) + namespaceId + "/";
  }

  private static String folder(String clusterId) {
    return clusterId + "/loads/";
  }

  /** The ids of the loads that have objects. */
  public static SortedSet<Integer> ids(ObjectStore store, String clusterId) throws IOException {
    SortedSet<Integer> ids = new TreeSet<>();
    for (String key : store.list(folder(clusterId)).keySet()) {
      String id = key.substring(0, Math.max(0, key.indexOf('/')));
      if (id.matches("[1-9]\\d{0,8}")) {
        ids.add(Integer.parseInt(id));
      }
    }
    return ids;
  }

  /** The name of a part in {@link #list}. */
  public static String partName(int shard, ByteString sha256) {
    return shard + "/" + hex(sha256);
  }

  private static String manifestName(ByteString sha256) {
    return "manifest/" + hex(sha256);
  }

  private static String hex(ByteString sha256) {
    return HexFormat.of().formatHex(sha256.toByteArray());
  }

  /** The URL of a part. */
  public String url(LoadPart part) {
    return url() + partName(part.getShard(), part.getSha256());
  }

  private String url() {
    return store.url() + "/" + prefix;
  }

  /** The size of every object of the load, by name. */
  public SortedMap<String, Long> list() throws IOException {
    return store.list(prefix);
  }

  /** Stores a part. The caller has checked its hash. */
  public void putPart(int shard, ByteString sha256, Path file) throws IOException {
    store.put(prefix + partName(shard, sha256), file);
  }

  /** Stores a manifest, and returns its hash. */
  public ByteString putManifest(LoadManifest manifest) throws IOException {
    byte[] bytes = manifest.toByteArray();
    ByteString sha256 = Hashes.of(bytes);
    store.put(prefix + manifestName(sha256), bytes);
    return sha256;
  }

  /** Reads the manifest with a hash. */
  public LoadManifest manifest(ByteString sha256) throws IOException {
    String name = manifestName(sha256);
    try (InputStream in = DamagedObjectException.open(store, prefix, name)) {
      byte[] bytes = in.readNBytes(MAX_MANIFEST_BYTES);
      DamagedObjectException.requireHash(url(), name, sha256, Hashes.of(bytes));
      return LoadManifest.parseFrom(bytes);
    }
  }

  /** Downloads a part into a file, which is not synced. */
  public void download(LoadPart part, Path target, Progress progress) throws IOException {
    String name = partName(part.getShard(), part.getSha256());
    try (InputStream in = DamagedObjectException.open(store, prefix, name);
        OutputStream out = Files.newOutputStream(target)) {
      // One more byte reveals an oversized object, which could otherwise fill the disk.
      ByteString found = Hashes.copy(ByteStreams.limit(in, part.getSize() + 1), out, progress);
      DamagedObjectException.requireHash(url(), name, part.getSha256(), found);
    }
  }

  /** Deletes all objects of the load. */
  public void deleteAll(StoreGuard guard) throws IOException {
    Set<String> names = list().keySet();
    guard.requireOwnership();
    for (String name : names) {
      store.delete(prefix + name);
    }
  }
}
