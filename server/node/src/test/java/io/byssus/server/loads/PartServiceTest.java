package io.byssus.server.loads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Formats;
import io.byssus.model.parts.PartWriter;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.proto.admin.v1.LoadRecord;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.admin.v1.PartHeader;
import io.byssus.proto.admin.v1.UploadPartRequest;
import io.byssus.proto.admin.v1.UploadPartResponse;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.PartServiceGrpc;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartServiceTest {
  private static final String CLUSTER = "cluster-1";
  private static final String STORED = "stored";

  @TempDir Path directory;
  private final NamespaceEntry.Builder staging = NamespaceEntry.newBuilder();
  private final DiskUsage.Builder disk = DiskUsage.newBuilder();
  private ObjectStore store;
  private Server server;
  private ManagedChannel channel;
  private PartHeader header;
  private ByteString block;

  @BeforeEach
  void start() throws IOException {
    staging.setState(NamespaceState.ACTIVE).getRulesBuilder().setNamespaceId(7).setName("_load");
    staging.getReplacementBuilder().getFilesBuilder();
    store = StoreConfig.of("file:" + Files.createDirectory(directory.resolve("store"))).open();
    Path work = Files.createDirectory(directory.resolve("work"));
    String name = InProcessServerBuilder.generateName();
    var service = new PartService(this::map, Optional.of(store), work, new LoadRoom(disk::build));
    server = InProcessServerBuilder.forName(name).directExecutor().addService(service).build();
    server.start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    ByteString.Output bytes = ByteString.newOutput();
    try (PartWriter writer = new PartWriter(bytes)) {
      writer.add(LoadRecord.newBuilder().setPartitionKey(ByteString.copyFromUtf8("k")).build());
      header = PartHeader.newBuilder().setStagingId(7).setSha256(writer.finish()).build();
    }
    block = bytes.toByteString();
  }

  private ClusterImage map() {
    Cluster.Builder cluster =
        Cluster.newBuilder()
            .setLogFormatVersion(Formats.OLDEST_RUNNING)
            .setClusterId(CLUSTER)
            .setShardCount(2);
    return ClusterImage.of(
        ClusterMap.newBuilder().setCluster(cluster).addNamespaces(staging).build());
  }

  @AfterEach
  void noTemporaryFileIsLeft() {
    channel.shutdownNow();
    server.shutdownNow();
    assertEquals(List.of(), List.of(directory.resolve("work").toFile().list()));
  }

  @Test
  void onlyAValidPartWithItsHashIsStored() throws IOException {
    new Call(header).send(block).send(block).expect("is not the hash");
    new Call(header).send(block.substring(1)).expect("block");
    new Call(header.toBuilder().setShard(2).build()).expect("must be below 2");
    new Call(header.toBuilder().clearSha256().build()).expect("must have 32 bytes");
    new Call(header.toBuilder().setStagingId(8).build()).expect("does not have load 8 yet");
    assertEquals(Set.of(), LoadStore.ids(store, CLUSTER));
    new Call(header).send(block).expect(STORED);
    assertEquals(
        Set.of(LoadStore.partName(0, header.getSha256())),
        new LoadStore(store, CLUSTER, 7).list().keySet());
  }

  @Test
  void aLoadThatEndsDuringAnUploadGetsNoPart() throws IOException {
    Call call = new Call(header).send(block);
    staging.setState(NamespaceState.DELETED);
    call.expect("does not accept parts");
    assertEquals(Set.of(), LoadStore.ids(store, CLUSTER));
  }

  @Test
  void uploadsStopBeforeWritesWould() {
    disk.setMinFreeBytes(1_000).setWritableBytes(500);
    new Call(header).send(block).expect("nearly full");
    disk.setWritableBytes(500 + block.size());
    new Call(header).send(block).expect(STORED);
  }

  @Test
  void cancelledUploadsFreeTheirPlaces() {
    List<Call> open =
        Stream.generate(() -> new Call(header)).limit(PartService.MAX_UPLOADS).toList();
    new Call(header).expect("receiving 32 others");
    open.forEach(call -> call.requests.onError(new IOException("the loader has stopped")));
    new Call(header).send(block).expect(STORED);
  }

  private final class Call implements StreamObserver<UploadPartResponse> {
    final StreamObserver<UploadPartRequest> requests =
        PartServiceGrpc.newStub(channel).storePart(this);
    private String result;

    Call(PartHeader first) {
      requests.onNext(UploadPartRequest.newBuilder().setHeader(first).build());
    }

    Call send(ByteString bytes) {
      requests.onNext(UploadPartRequest.newBuilder().setBlock(bytes).build());
      return this;
    }

    void expect(String text) {
      requests.onCompleted();
      assertTrue(String.valueOf(result).contains(text), result);
    }

    @Override
    public void onNext(UploadPartResponse response) {}

    @Override
    public void onError(Throwable failure) {
      result = failure.getMessage();
    }

    @Override
    public void onCompleted() {
      result = STORED;
    }
  }
}
