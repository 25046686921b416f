package io.byssus.simulation.loads;

import com.google.protobuf.ByteString;
import io.byssus.model.parts.PartRules;
import io.byssus.proto.internal.v1.LoadPart;
import io.byssus.server.loads.LoadBuild;
import io.byssus.snapshots.Progress;
import io.byssus.storage.LoadBuilder;
import io.byssus.storage.PendingLoad;
import io.byssus.storage.Shard;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Runs the production build, or its builder with the inputs that a broken rule would give it. */
final class Builds implements LoadBuilder.Source {
  private final World world;
  private final PendingLoad load;
  private final int number;
  private final Map<ByteString, byte[]> contents = new HashMap<>();

  private Builds(World world, PendingLoad load, int number) {
    this.world = world;
    this.load = load;
    this.number = number;
  }

  /** Gives a shard the files of a load, or returns why they cannot be built. */
  static Optional<String> run(World world, int number, Shard shard, PendingLoad load)
      throws IOException {
    try {
      if (Stream.of(Rule.LISTED_ONLY, Rule.FROM_LOG, Rule.LIST_ORDER, Rule.CHECKSUM, Rule.VALIDATE)
          .allMatch(world::on)) {
        Path work = world.directory.resolve("build");
        new LoadBuild(world.objects(load.id()), load, number)
            .run(shard.loads(), work, world.node, Progress.NONE, Progress.NONE);
      } else {
        new Builds(world, load, number).runBroken(shard);
      }
      return Optional.empty();
    } catch (IOException e) {
      if (!LoadBuild.isPermanent(e)) {
        throw e;
      }
      return Optional.of(e.getMessage());
    }
  }

  private void runBroken(Shard shard) throws IOException {
    List<LoadPart> parts = new ArrayList<>();
    for (LoadPart part : world.objects(load.id()).manifest(load.manifestSha256()).getPartsList()) {
      if (part.getShard() == number) {
        parts.add(read(part.getSha256()));
      }
    }
    for (String name : world.objects(load.id()).list().keySet()) {
      if (!world.on(Rule.LISTED_ONLY) && name.startsWith(number + "/")) {
        parts.add(0, read(ByteString.fromHex(name.substring(name.indexOf('/') + 1))));
      }
    }
    if (!world.on(Rule.LIST_ORDER)) {
      Collections.shuffle(parts, new Random(world.random.nextLong()));
    }
    long position = world.on(Rule.FROM_LOG) ? load.position() : shard.appliedPosition();
    var used = new PendingLoad(load.rules(), load.manifestSha256(), position, load.clockMillis());
    Path work = Files.createTempDirectory(world.directory, "build");
    int shards = world.on(Rule.VALIDATE) ? World.SHARDS : 1;
    new LoadBuilder(used, shards, work, world.node, this).run(parts);
    shard.loads().add(load, work);
  }

  private LoadPart read(ByteString name) throws IOException {
    String hex = HexFormat.of().formatHex(name.toByteArray());
    byte[] content;
    try (InputStream in =
        world.store.get("%s/loads/%d/%d/%s".formatted(World.CLUSTER, load.id(), number, hex))) {
      content = in.readAllBytes();
    }
    ByteString sha256 =
        world.on(Rule.CHECKSUM) ? name : ByteString.copyFrom(PartRules.digest().digest(content));
    contents.put(sha256, content);
    // In a cluster with one shard, every record belongs to it.
    return LoadPart.newBuilder()
        .setShard(world.on(Rule.VALIDATE) ? number : 0)
        .setSha256(sha256)
        .build();
  }

  @Override
  public void download(LoadPart part, Path file) throws IOException {
    Files.write(file, contents.get(part.getSha256()));
  }

  @Override
  public String name(LoadPart part) {
    return "of table " + load.id();
  }

  @Override
  public void written(long bytes) {}

  @Override
  public void read(long bytes) {}
}
