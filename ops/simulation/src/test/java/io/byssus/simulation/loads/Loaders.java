package io.byssus.simulation.loads;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.Replacements;
import io.byssus.model.ShardHash;
import io.byssus.model.parts.PartWriter;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.internal.v1.LoadManifest;
import io.byssus.proto.internal.v1.LoadPart;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.snapshots.LoadStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The two tasks of each load. Their attempts overlap, and produce different rows. */
final class Loaders {
  private static final int TASKS = 2;

  final Map<ByteString, List<LoadRecord>> sent = new HashMap<>();
  final Map<ByteString, LoadManifest> manifests = new HashMap<>();

  /** The tables with a part that the store has damaged. */
  final Set<Integer> damaged = new HashSet<>();

  private final World world;
  private final Set<ByteString> invalid = new HashSet<>();

  /** By table and task, the parts of the last attempt. */
  private final TreeMap<Integer, Map<Integer, List<LoadPart>>> journals = new TreeMap<>();

  Loaders(World world) {
    this.world = world;
  }

  void upload() throws IOException {
    Optional<NamespaceEntry> staging = world.leader.openLoad().filter(Replacements::acceptsParts);
    if (staging.isEmpty()) {
      return;
    }
    int table = staging.get().getRules().getNamespaceId();
    int task = world.random.nextInt(TASKS);
    Map<Integer, List<LoadPart>> journal = journals.computeIfAbsent(table, id -> new TreeMap<>());
    List<LoadPart> parts = new ArrayList<>();
    for (int shard = 0; shard < World.SHARDS; shard++) {
      parts.add(upload(table, shard));
      if (!world.on(Rule.NAME_BY_HASH) && journal.containsKey(task)) {
        world.objects(table).putPart(shard, journal.get(task).get(shard).getSha256(), file());
      }
    }
    journal.put(task, parts);
    if (journal.size() == TASKS) {
      LoadManifest.Builder manifest =
          LoadManifest.newBuilder().setNamespaceId(table).setShardCount(World.SHARDS);
      journal.values().forEach(manifest::addAllParts);
      world.later(() -> world.leader.commit(manifest.build()));
    }
  }

  private LoadPart upload(int table, int shard) throws IOException {
    boolean spoiled = !world.isCalm() && world.chance(0.03);
    List<LoadRecord> records = records(table, spoiled ? (shard + 1) % World.SHARDS : shard);
    LoadPart part = encode(shard, records);
    sent.put(part.getSha256(), records);
    if (spoiled && !records.isEmpty()) {
      invalid.add(part.getSha256().concat(ByteString.copyFromUtf8(table + "/" + shard)));
    }
    world.objects(table).putPart(shard, part.getSha256(), file());
    return part;
  }

  private List<LoadRecord> records(int table, int shard) {
    List<LoadRecord> records = new ArrayList<>();
    for (int number = 0; number < World.KEYS; number++) {
      ByteString key = World.key(number);
      while (ShardHash.shard(table, key, World.SHARDS) == shard && world.chance(0.5)) {
        records.add(
            LoadRecord.newBuilder()
                .setPartitionKey(key)
                .setValue(world.value())
                .setVersion(world.version())
                .build());
      }
    }
    return records;
  }

  private LoadPart encode(int shard, List<LoadRecord> records) throws IOException {
    try (OutputStream out = Files.newOutputStream(file());
        PartWriter writer = new PartWriter(out)) {
      for (LoadRecord record : records) {
        writer.add(record);
      }
      ByteString sha256 = writer.finish();
      return LoadPart.newBuilder()
          .setShard(shard)
          .setSha256(sha256)
          .setSize(Files.size(file()))
          .build();
    }
  }

  private Path file() {
    return world.directory.resolve("part");
  }

  boolean isInvalid(NamespaceEntry staging) {
    int table = staging.getRules().getNamespaceId();
    return manifests
        .get(staging.getReplacement().getFiles().getManifestSha256())
        .getPartsList()
        .stream()
        .map(
            part -> part.getSha256().concat(ByteString.copyFromUtf8(table + "/" + part.getShard())))
        .anyMatch(invalid::contains);
  }

  /** Replaces a recent part by other valid records. */
  void damagePart() throws IOException {
    if (journals.isEmpty() || world.chance(0.5)) {
      return;
    }
    int table = world.any(journals.descendingKeySet().stream().limit(2).toList());
    LoadPart part = world.any(world.any(List.copyOf(journals.get(table).values())));
    LoadStore objects = world.objects(table);
    if (objects.list().containsKey(LoadStore.partName(part.getShard(), part.getSha256()))) {
      encode(part.getShard(), records(table, part.getShard()));
      objects.putPart(part.getShard(), part.getSha256(), file());
      damaged.add(table);
    }
  }
}
