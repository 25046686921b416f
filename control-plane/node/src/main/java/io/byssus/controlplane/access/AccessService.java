package io.byssus.controlplane.access;

import io.byssus.controlplane.leader.Leadership;
import io.byssus.model.ByssusException;
import io.byssus.model.Formats;
import io.byssus.proto.access.v1.AccessServiceGrpc;
import io.byssus.proto.access.v1.DescribeAccessResponse;
import io.byssus.proto.access.v1.OidcProvider;
import io.byssus.proto.access.v1.PolicyChange;
import io.byssus.proto.access.v1.SetOidcRequest;
import io.byssus.proto.internal.v1.ChangePolicyCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.OidcKeys;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.StoredToken;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Changes and describes the access policy. Only the leader serves it; dispatchers serve WhoAmI. */
public final class AccessService implements BindableService {
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(3);

  private final Leadership leadership;
  private final PolicyService nodes;

  public AccessService(Leadership leadership, PolicyService nodes) {
    this.leadership = leadership;
    this.nodes = nodes;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(AccessServiceGrpc.getServiceDescriptor())
        .async(
            AccessServiceGrpc.getWhoAmIMethod(),
            request ->
                CompletableFuture.failedFuture(
                    Status.UNIMPLEMENTED
                        .withDescription("only dispatchers serve WhoAmI")
                        .asRuntimeException()))
        .async(
            AccessServiceGrpc.getApplyRolesMethod(),
            request -> change(ChangePolicyCommand.newBuilder().setApplyRoles(request)))
        .async(
            AccessServiceGrpc.getDeleteRoleMethod(),
            request -> change(ChangePolicyCommand.newBuilder().setDeleteRole(request)))
        .async(
            AccessServiceGrpc.getCreateTokenMethod(),
            request -> change(ChangePolicyCommand.newBuilder().setCreateToken(request)))
        .async(
            AccessServiceGrpc.getRevokeTokenMethod(),
            request -> change(ChangePolicyCommand.newBuilder().setRevokeToken(request)))
        .async(AccessServiceGrpc.getSetOidcMethod(), this::setOidc)
        .unary(AccessServiceGrpc.getDescribeAccessMethod(), request -> describeAccess())
        .build();
  }

  private CompletableFuture<PolicyChange> setOidc(SetOidcRequest request) {
    ChangePolicyCommand.Builder change = ChangePolicyCommand.newBuilder();
    OidcKeys.Builder oidc = change.getSetOidcBuilder();
    if (request.hasProvider()) {
      oidc.setProvider(request.getProvider());
      // The leader contacts only a provider that the rules accept.
      leadership.term().requireAccepted(command(change));
      oidc.setKeys(firstKeys(request.getProvider()));
    }
    return change(change);
  }

  private static String firstKeys(OidcProvider provider) {
    try {
      String keys = OidcKeyReader.read(provider);
      if (keys.equals(OidcKeyReader.NO_KEYS)) {
        throw new IOException("it contains no public key for RS256 or ES256 signatures");
      }
      return keys;
    } catch (IOException e) {
      throw ByssusException.invalid(
          "provider.keys_url", "did not provide a usable key set: " + e.getMessage());
    }
  }

  private DescribeAccessResponse describeAccess() {
    Policy policy = leadership.require().policy();
    DescribeAccessResponse.Builder response =
        DescribeAccessResponse.newBuilder()
            .setRevision(policy.getRevision())
            .addAllRoles(policy.getRolesList())
            .addAllTokens(policy.getTokensList().stream().map(StoredToken::getToken).toList());
    if (policy.hasOidc()) {
      response.setOidc(policy.getOidc());
    }
    return response.build();
  }

  private CompletableFuture<PolicyChange> change(ChangePolicyCommand.Builder change) {
    return nodes.confirmation(leadership.submit(command(change)), confirmationTimeout());
  }

  /** A member halts on a field that it does not know, so a newer caller's fields are removed. */
  private static ControlCommand.Builder command(ChangePolicyCommand.Builder change) {
    return Formats.asOf(
        Formats.HIGHEST, ControlCommand.newBuilder().setChangePolicy(change).build())
        .toBuilder();
  }

  /** The response must arrive before the deadline; a retried deletion would find nothing. */
  private static Duration confirmationTimeout() {
    Deadline deadline = Context.current().getDeadline();
    long half =
        deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2;
    return Duration.ofNanos(Math.min(half, CONFIRMATION_TIMEOUT.toNanos()));
  }
}
