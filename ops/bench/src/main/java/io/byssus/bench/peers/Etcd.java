package io.byssus.bench.peers;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.byssus.bench.ceilings.BytesCalls;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Three etcd members with their default settings. Requests go to each in turn; reads are
 * linearizable.
 */
public final class Etcd implements Peer {
  private static final MethodDescriptor<byte[], byte[]> PUT = method("Put");
  private static final MethodDescriptor<byte[], byte[]> RANGE = method("Range");

  /** The field number of {@code RangeResponse.kvs}. */
  private static final int RECORDS = 2;

  private final List<ManagedChannel> members = new ArrayList<>();
  private final AtomicInteger requests = new AtomicInteger();

  private Etcd() {}

  /** Starts the members, and returns when they accept writes. */
  public static Peer start(PeerNodes nodes) throws Exception {
    String executable = PeerNodes.executable("etcd", "etcd");
    List<Integer> clients = nodes.ports();
    List<Integer> peers = nodes.ports();
    String all =
        peers.stream().map(port -> port + "=" + url(port)).collect(Collectors.joining(","));
    var peer = new Etcd();
    for (int node = 0; node < PeerNodes.COUNT; node++) {
      nodes.start(
          node,
          List.of(
              executable,
              "--name=" + peers.get(node),
              "--data-dir=" + nodes.folder(node).resolve("data"),
              "--listen-client-urls=" + url(clients.get(node)),
              "--advertise-client-urls=" + url(clients.get(node)),
              "--listen-peer-urls=" + url(peers.get(node)),
              "--initial-advertise-peer-urls=" + url(peers.get(node)),
              "--initial-cluster=" + all,
              "--log-level=error"),
          clients.get(node));
      ManagedChannel channel = BytesCalls.channel(clients.get(node));
      nodes.open.<AutoCloseable>add(channel::shutdownNow);
      peer.members.add(channel);
    }
    for (ManagedChannel member : peer.members) {
      PeerNodes.awaitAccepted(done -> BytesCalls.unary(member, PUT, message(new byte[1]), done));
    }
    return peer;
  }

  private static String url(int port) {
    return "http://" + PeerNodes.HOST + ":" + port;
  }

  private static MethodDescriptor<byte[], byte[]> method(String name) {
    return BytesCalls.method("etcdserverpb.KV", name, MethodDescriptor.MethodType.UNARY);
  }

  @Override
  public void put(byte[] key, byte[] value, Consumer<Throwable> done) {
    BytesCalls.unary(next(), PUT, message(key, value), done);
  }

  @Override
  public void get(byte[] key, Consumer<Throwable> done) {
    ListenableFuture<byte[]> response =
        ClientCalls.futureUnaryCall(next().newCall(RANGE, CallOptions.DEFAULT), message(key));
    response.addListener(
        () -> {
          try {
            boolean found = UnknownFieldSet.parseFrom(Futures.getDone(response)).hasField(RECORDS);
            done.accept(found ? null : new IOException("etcd returned no record"));
          } catch (ExecutionException | IOException e) {
            done.accept(e);
          }
        },
        Runnable::run);
  }

  private ManagedChannel next() {
    return members.get(Math.floorMod(requests.getAndIncrement(), members.size()));
  }

  /** A Protobuf message whose fields are numbered from 1. */
  private static byte[] message(byte[]... fields) {
    var message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i++) {
      message.mergeLengthDelimitedField(i + 1, ByteString.copyFrom(fields[i]));
    }
    return message.build().toByteArray();
  }
}
