package io.byssus.systemtests.permissions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.byssus.proto.access.v1.AccessServiceGrpc;
import io.byssus.proto.admin.v1.AdminServiceGrpc;
import io.byssus.proto.admin.v1.BackupServiceGrpc;
import io.byssus.proto.admin.v1.FileLoadServiceGrpc;
import io.byssus.proto.admin.v1.MemberServiceGrpc;
import io.byssus.proto.admin.v1.PoolServiceGrpc;
import io.byssus.proto.admin.v1.ReplaceServiceGrpc;
import io.byssus.proto.admin.v1.SpaceServiceGrpc;
import io.byssus.proto.admin.v1.StatusServiceGrpc;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc;
import io.byssus.proto.internal.v1.CatalogServiceGrpc;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.DefinitionStoreServiceGrpc;
import io.byssus.proto.internal.v1.GroupServiceGrpc;
import io.byssus.proto.internal.v1.OperationStoreServiceGrpc;
import io.byssus.proto.internal.v1.PartServiceGrpc;
import io.byssus.proto.internal.v1.PolicyServiceGrpc;
import io.byssus.proto.internal.v1.PurgeServiceGrpc;
import io.byssus.proto.internal.v1.ReplayerServiceGrpc;
import io.byssus.proto.internal.v1.ServerSpaceServiceGrpc;
import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.TrialServiceGrpc;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.TailServiceGrpc;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import io.byssus.proto.operations.v1.OperationServiceGrpc;
import io.byssus.proto.signals.v1.SignalServiceGrpc;
import io.byssus.proto.views.v1.ViewServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Joins the methods of all service descriptors with their rows in {@code rpcs.txt}. */
final class RpcTable {
  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          KvServiceGrpc.getServiceDescriptor(),
          AdminServiceGrpc.getServiceDescriptor(),
          BackupServiceGrpc.getServiceDescriptor(),
          MemberServiceGrpc.getServiceDescriptor(),
          GroupServiceGrpc.getServiceDescriptor(),
          PoolServiceGrpc.getServiceDescriptor(),
          ReplaceServiceGrpc.getServiceDescriptor(),
          FileLoadServiceGrpc.getServiceDescriptor(),
          StatusServiceGrpc.getServiceDescriptor(),
          SpaceServiceGrpc.getServiceDescriptor(),
          PurgeServiceGrpc.getServiceDescriptor(),
          ServerSpaceServiceGrpc.getServiceDescriptor(),
          PartServiceGrpc.getServiceDescriptor(),
          TailServiceGrpc.getServiceDescriptor(),
          AccessServiceGrpc.getServiceDescriptor(),
          DefinitionServiceGrpc.getServiceDescriptor(),
          OperationServiceGrpc.getServiceDescriptor(),
          ChangeServiceGrpc.getServiceDescriptor(),
          SignalServiceGrpc.getServiceDescriptor(),
          ViewServiceGrpc.getServiceDescriptor(),
          MergeQueueServiceGrpc.getServiceDescriptor(),
          ShardServiceGrpc.getServiceDescriptor(),
          CatalogServiceGrpc.getServiceDescriptor(),
          TrialServiceGrpc.getServiceDescriptor(),
          ControlPlaneServiceGrpc.getServiceDescriptor(),
          PolicyServiceGrpc.getServiceDescriptor(),
          DefinitionStoreServiceGrpc.getServiceDescriptor(),
          OperationStoreServiceGrpc.getServiceDescriptor(),
          ReplayerServiceGrpc.getServiceDescriptor(),
          HealthGrpc.getServiceDescriptor(),
          io.grpc.reflection.v1.ServerReflectionGrpc.getServiceDescriptor(),
          io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServiceDescriptor());

  static final List<Rpc> ALL = read();

  private RpcTable() {}

  /** The method whose full name ends in {@code .name}, such as {@code KvService/Get}. */
  static Rpc of(String name) {
    return ALL.stream().filter(rpc -> rpc.name().endsWith("." + name)).findFirst().orElseThrow();
  }

  private static List<Rpc> read() {
    Map<String, MethodDescriptor<?, ?>> unlisted = new TreeMap<>();
    SERVICES.stream()
        .flatMap(service -> service.getMethods().stream())
        .forEach(method -> unlisted.put(method.getFullMethodName(), method));
    List<Rpc> rpcs = new ArrayList<>();
    List<String> header = List.of();
    for (String line : lines()) {
      if (line.startsWith("[")) {
        header = List.of(line.substring(1, line.length() - 1).split(" "));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        String[] row = line.split(" *\\| *", -1);
        MethodDescriptor<?, ?> method = unlisted.remove(header.get(0) + "/" + row[0]);
        assertTrue(method != null, "rpcs.txt lists an unknown method: " + line);
        rpcs.add(rpc(method, header.subList(1, header.size()), row[1], row[2]));
      }
    }
    assertEquals(Set.of(), unlisted.keySet(), "add a row to rpcs.txt for each of these methods");
    return List.copyOf(rpcs);
  }

  @SuppressWarnings("unchecked")
  private static Rpc rpc(
      MethodDescriptor<?, ?> method, List<String> ports, String admitted, String request) {
    var typed = (MethodDescriptor<Message, Message>) method;
    Message empty = typed.parseRequest(InputStream.nullInputStream());
    Rpc rpc = new Rpc(typed, ports, List.of(admitted.split(", ")), empty);
    return new Rpc(typed, ports, rpc.admitted(), rpc.request(request));
  }

  private static List<String> lines() {
    try (InputStream table = RpcTable.class.getResourceAsStream("rpcs.txt")) {
      return new String(table.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
