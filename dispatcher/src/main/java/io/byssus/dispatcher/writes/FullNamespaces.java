package io.byssus.dispatcher.writes;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Refuses writes for which a namespace has no room: it holds more than its quota of bytes, or the
 * disks of the write's shard are {@linkplain FullDisks full}. Servers are asked every half a minute
 * for the sizes of the namespaces that have such a quota.
 */
public final class FullNamespaces {
  /** How often to {@link #look}. */
  public static final Duration PERIOD = Duration.ofSeconds(30);

  private static final long COME_AGAIN_MILLIS = 10_000;
  private static final long DISK_RETRY_MILLIS = 1_000;

  private final Supplier<ClusterImage> map;
  private final IntFunction<Optional<Long>> bytes;
  private final FullDisks disks;
  private volatile Map<Integer, Long> full = Map.of();

  /**
   * None is full yet.
   *
   * @param bytes returns how many bytes a namespace holds, where all shards reported; may block
   */
  public FullNamespaces(
      Supplier<ClusterImage> map, IntFunction<Optional<Long>> bytes, FullDisks disks) {
    this.disks = disks;
    this.map = map;
    this.bytes = bytes;
  }

  /** Asks how much is stored; blocks. */
  public void look() {
    Map<Integer, Long> found = new TreeMap<>();
    for (NamespaceEntry namespace : map.get().namespaces()) {
      long most = namespace.getQuota().getStoredBytes();
      int id = namespace.getRules().getNamespaceId();
      if (most != 0 && ClusterImage.isActive(namespace)) {
        // Where a shard does not report, what was known stays.
        bytes
            .apply(id)
            .or(() -> Optional.ofNullable(full.get(id)))
            .filter(held -> held > most)
            .ifPresent(held -> found.put(id, held));
      }
    }
    full = Map.copyOf(found);
  }

  /**
   * Admits a write; one that only deletes is always admitted. The caller must then call {@link
   * #ended}.
   *
   * @throws ByssusException OVERLOADED
   */
  void admit(NamespaceRules rules, Write write) {
    checkQuota(rules, write);
    if (!disks.allHaveRoom() && addsData(write)) {
      checkDisks(rules, write);
    }
    disks.admit(write.getSerializedSize());
  }

  /** Ends an admitted write of a serialized size. */
  void ended(int bytes, boolean reachedLog) {
    disks.ended(bytes, reachedLog);
  }

  private static boolean addsData(Write write) {
    return !write.getOperationsList().stream().allMatch(Operation::hasDelete);
  }

  private void checkDisks(NamespaceRules rules, Write write) {
    ClusterImage image = map.get();
    int shard = WriteRouter.shard(rules, write.getPartitionKey(), WriteRouter.shardCount(image));
    List<String> servers = image.shard(shard).map(disks::refusing).orElse(List.of());
    if (!servers.isEmpty()) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "shard "
              + shard
              + " accepts no more data, because the disk is nearly full or failing on "
              + String.join(", ", servers)
              + "; reads and deletes continue. Free space or add servers ('byssus status')",
          List.of(),
          Map.of(
              GrpcErrors.RETRY_AFTER_MS,
              Long.toString(DISK_RETRY_MILLIS),
              GrpcErrors.DISK_FULL,
              String.join(",", servers)),
          null);
    }
  }

  private void checkQuota(NamespaceRules rules, Write write) {
    Long held = full.isEmpty() ? null : full.get(rules.getNamespaceId());
    // The current quota counts, so that raising it takes effect before the next measurement.
    if (held != null
        && map.get().exceedsByteQuota(rules.getNamespaceId(), held)
        && addsData(write)) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "namespace '"
              + rules.getName()
              + "' holds "
              + held
              + " bytes, more than its quota: delete records, or raise the quota ('byssus"
              + " namespaces quota')",
          List.of(),
          Map.of(
              GrpcErrors.RETRY_AFTER_MS,
              Long.toString(COME_AGAIN_MILLIS),
              GrpcErrors.QUOTA,
              rules.getName()),
          null);
    }
  }
}
