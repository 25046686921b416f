package io.byssus.controlplane.namespaces;

import com.google.protobuf.Message;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.Replacements;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.NamespaceSpecs;
import io.byssus.model.ByssusException;
import io.byssus.model.Formats;
import io.byssus.proto.admin.v1.CreateNamespaceRequest;
import io.byssus.proto.admin.v1.CreateNamespaceResponse;
import io.byssus.proto.admin.v1.DeleteNamespaceRequest;
import io.byssus.proto.admin.v1.DeleteNamespaceResponse;
import io.byssus.proto.admin.v1.DescribeNamespaceRequest;
import io.byssus.proto.admin.v1.DescribeNamespaceResponse;
import io.byssus.proto.admin.v1.ListNamespacesRequest;
import io.byssus.proto.admin.v1.ListNamespacesResponse;
import io.byssus.proto.admin.v1.Namespace;
import io.byssus.proto.admin.v1.NamespaceSpec;
import io.byssus.proto.admin.v1.NamespaceState;
import io.byssus.proto.admin.v1.ReadDefaults;
import io.byssus.proto.admin.v1.UndeleteNamespaceByIdRequest;
import io.byssus.proto.admin.v1.UndeleteNamespaceByIdResponse;
import io.byssus.proto.admin.v1.UndeleteNamespaceRequest;
import io.byssus.proto.admin.v1.UndeleteNamespaceResponse;
import io.byssus.proto.admin.v1.UpdateNamespaceRequest;
import io.byssus.proto.admin.v1.UpdateNamespaceResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.CreateNamespaceCommand;
import io.byssus.proto.internal.v1.DeleteNamespaceCommand;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.UndeleteNamespaceCommand;
import io.byssus.proto.internal.v1.UpdateNamespaceCommand;
import io.byssus.proto.kv.v1.Consistency;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/** What administrators may do with namespaces: each call is a command through Raft, or a look. */
public final class NamespaceAdmin {

  private final Leadership leadership;
  private final Duration grace;

  /**
   * Administers for the leader.
   *
   * @param grace for how long a deleted namespace can be undeleted
   */
  public NamespaceAdmin(Leadership leadership, Duration grace) {
    this.leadership = leadership;
    this.grace = grace;
  }

  public CreateNamespaceResponse create(CreateNamespaceRequest request) {
    requireKnown(request);
    NamespaceSpec spec = whole(request.getSpec());
    ClusterImage after =
        submit(
            ControlCommand.newBuilder()
                .setCreateNamespace(CreateNamespaceCommand.newBuilder().setSpec(spec)));
    return CreateNamespaceResponse.newBuilder()
        .setNamespace(described(after.namespace(spec.getName()).orElseThrow()))
        .build();
  }

  public UpdateNamespaceResponse update(UpdateNamespaceRequest request) {
    requireKnown(request);
    NamespaceSpec spec =
        whole(request.getSpec()).toBuilder().setChangeRetentionMs(changeRetention(request)).build();
    ClusterImage after =
        submit(
            ControlCommand.newBuilder()
                .setUpdateNamespace(
                    UpdateNamespaceCommand.newBuilder()
                        .setSpec(spec)
                        .setExpectedRulesVersion(request.getExpectedRulesVersion())));
    return UpdateNamespaceResponse.newBuilder()
        .setNamespace(described(after.namespace(spec.getName()).orElseThrow()))
        .build();
  }

  private long changeRetention(UpdateNamespaceRequest request) {
    long requested = request.getSpec().getChangeRetentionMs();
    if (requested != 0 && request.getRemoveChangeRetention()) {
      throw ByssusException.invalid(
          "remove_change_retention", "cannot be set together with spec.change_retention_ms");
    }
    if (requested != 0 || request.getRemoveChangeRetention()) {
      return requested;
    }
    return leadership
        .require()
        .image()
        .namespace(request.getSpec().getName())
        .map(entry -> entry.getRules().getChangeRetentionMs())
        .orElse(0L);
  }

  /**
   * A declaration with every default filled in. Where it says nothing of reads, clients read what
   * they wrote. That is decided here and not where commands are applied: members of another release
   * apply the same command.
   */
  private static NamespaceSpec whole(NamespaceSpec spec) {
    if (spec.hasReadDefaults()) {
      return NamespaceSpecs.completed(spec);
    }
    ReadDefaults ownWrites = ReadDefaults.newBuilder().setConsistency(Consistency.SESSION).build();
    return NamespaceSpecs.completed(spec.toBuilder().setReadDefaults(ownWrites).build());
  }

  public DeleteNamespaceResponse delete(DeleteNamespaceRequest request) {
    ClusterImage after =
        submit(
            ControlCommand.newBuilder()
                .setDeleteNamespace(
                    DeleteNamespaceCommand.newBuilder()
                        .setName(request.getName())
                        .setGraceMs(grace.toMillis())));
    return DeleteNamespaceResponse.newBuilder()
        .setNamespace(described(after.deletedNamespace(request.getName()).orElseThrow()))
        .build();
  }

  public UndeleteNamespaceResponse undelete(UndeleteNamespaceRequest request) {
    ClusterImage after =
        submit(
            ControlCommand.newBuilder()
                .setUndeleteNamespace(
                    UndeleteNamespaceCommand.newBuilder().setName(request.getName())));
    return UndeleteNamespaceResponse.newBuilder()
        .setNamespace(described(after.namespace(request.getName()).orElseThrow()))
        .build();
  }

  public UndeleteNamespaceByIdResponse undelete(UndeleteNamespaceByIdRequest request) {
    int id = request.getNamespaceId();
    if (id == 0) {
      throw ByssusException.invalid("namespace_id", "is required and must be at least 1");
    }
    ClusterImage after =
        submit(
            ControlCommand.newBuilder()
                .setUndeleteNamespace(UndeleteNamespaceCommand.newBuilder().setNamespaceId(id)));
    return UndeleteNamespaceByIdResponse.newBuilder()
        .setNamespace(described(after.namespace(id).orElseThrow()))
        .build();
  }

  /** What a newer client asks for must not be left out in silence. */
  private static void requireKnown(Message request) {
    Formats.unknownField(request)
        .ifPresent(
            field -> {
              throw ByssusException.invalid(
                  field, "is not supported by this control plane, which runs an older release");
            });
  }

  private ClusterImage submit(ControlCommand.Builder command) {
    return leadership.submit(command).image();
  }

  public ListNamespacesResponse list(ListNamespacesRequest request) {
    ListNamespacesResponse.Builder list = ListNamespacesResponse.newBuilder();
    leadership.require().image().namespaces().stream()
        .filter(
            entry ->
                ClusterImage.isActive(entry)
                    || (request.getIncludeDeleted() && entry.getState() == NamespaceState.DELETED))
        .sorted(Comparator.comparing(entry -> entry.getRules().getName()))
        .forEach(entry -> list.addNamespaces(described(entry)));
    return list.build();
  }

  public DescribeNamespaceResponse describe(DescribeNamespaceRequest request) {
    ClusterImage image = leadership.require().image();
    Optional<NamespaceEntry> entry = image.namespace(request.getName());
    return DescribeNamespaceResponse.newBuilder()
        .setNamespace(
            described(entry.orElseThrow(() -> image.namespaceNotFound(request.getName()))))
        .build();
  }

  static Namespace described(NamespaceEntry entry) {
    Namespace.Builder described =
        Namespace.newBuilder()
            .setNamespaceId(entry.getRules().getNamespaceId())
            .setSpec(NamespaceSpecs.of(entry))
            .setRulesVersion(entry.getRules().getVersion())
            .setCreatedMs(entry.getCreatedMs())
            .setState(ClusterImage.isActive(entry) ? NamespaceState.ACTIVE : entry.getState())
            .setUndeleteUntilMs(entry.getUndeleteUntilMs())
            .setServedAs(entry.getServedAs());
    if (Replacements.isKept(entry)) {
      described
          .setKeptFor(Replacements.name(entry))
          .setDeleteAtMs(ClusterImage.isActive(entry) ? entry.getReplacement().getDeleteAtMs() : 0);
    }
    if (entry.hasQuota()) {
      described.setQuota(entry.getQuota());
    }
    return described.build();
  }
}
