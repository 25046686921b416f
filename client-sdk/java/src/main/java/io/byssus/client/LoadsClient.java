package io.byssus.client;

import io.byssus.client.admin.NamespaceSwitch;
import io.byssus.client.internal.RequestChecks;
import io.byssus.client.internal.admin.NamespaceCodec;
import io.byssus.proto.admin.v1.RenewLoadRequest;
import io.byssus.proto.admin.v1.ReplaceServiceGrpc;
import io.byssus.proto.admin.v1.RollBackNamespaceRequest;
import io.byssus.proto.admin.v1.StartLoadRequest;
import io.byssus.proto.admin.v1.SwitchProgress;
import java.time.Duration;

/**
 * Replaces all records of a namespace atomically, and undoes that. From {@link ByssusClient#loads}.
 * Every method blocks, needs the permission {@code manage} on the namespace, and throws what those
 * of {@link AdminClient} throw.
 *
 * <pre>{@code
 * try (NamespaceLoad load = client.loads().start("prices")) {
 *   StreamedWriter writer = load.writer(WriterOptions.defaults());
 *   writer.put(Key.of("tea"), "3.20");
 *   load.commit();
 * }
 * }</pre>
 */
public final class LoadsClient {
  private final ByssusClient client;
  private final Duration deadline;

  LoadsClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /**
   * Starts to load a staging namespace beside a namespace. Close the load.
   *
   * @throws NamespaceNotFoundException if the namespace does not exist
   * @throws RefusedException with the code {@code NAMESPACE_READ_ONLY} if a definition maintains it
   */
  public NamespaceLoad start(String namespace) {
    RequestChecks.namespaceName(namespace);
    var request = StartLoadRequest.newBuilder().setNamespace(namespace).build();
    var response = client.call(deadline, ReplaceServiceGrpc.getStartLoadMethod(), request);
    return new NamespaceLoad(
        client, deadline, namespace, response.getStaging(), response.getKeepMs());
  }

  /**
   * Continues a load that was {@linkplain NamespaceLoad#suspend suspended}, or whose process ended.
   *
   * @throws RefusedException with the code {@code NAMESPACE_CHANGED} if it has been committed, or
   *     can no longer be
   */
  public NamespaceLoad resume(String namespace, int stagingId) {
    RequestChecks.namespaceName(namespace);
    var request =
        RenewLoadRequest.newBuilder().setNamespace(namespace).setStagingId(stagingId).build();
    var response = client.call(deadline, ReplaceServiceGrpc.getRenewLoadMethod(), request);
    return new NamespaceLoad(
        client, deadline, namespace, response.getStaging(), response.getKeepMs());
  }

  /**
   * Undoes the last replace of a namespace. Repeating the call changes nothing. Returns when every
   * running dispatcher uses the previous records.
   *
   * @throws NamespaceNotFoundException if no previous namespace is kept
   */
  public NamespaceSwitch rollBack(String namespace) {
    return rollBack(namespace, 0);
  }

  /**
   * Gives the name to the previous namespace, which must have this id. Also undoes a rollback.
   *
   * @throws NamespaceNotFoundException if neither the previous nor the current namespace has the id
   */
  public NamespaceSwitch rollBack(String namespace, int toId) {
    RequestChecks.namespaceName(namespace);
    var method = ReplaceServiceGrpc.getRollBackNamespaceMethod();
    var request = RollBackNamespaceRequest.newBuilder().setNamespace(namespace).setToId(toId);
    var response = client.call(deadline, method, request.build());
    // The leader holds each call for a while, and stops waiting for a dispatcher after 30 seconds.
    SwitchProgress progress = response.getProgress();
    while (!progress.getWaitingFor().isEmpty()) {
      progress = client.call(deadline, method, request.setWaitOnly(true).build()).getProgress();
    }
    client.reads().directory().forget(namespace);
    return NamespaceCodec.switched(response.getProgress(), response.getChanged());
  }
}
