package io.byssus.controlplane.access;

import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.Decision;
import io.byssus.model.ByssusException;
import io.byssus.model.Formats;
import io.byssus.proto.access.v1.AccessServiceGrpc;
import io.byssus.proto.access.v1.ApplyRolesRequest;
import io.byssus.proto.access.v1.CreateTokenRequest;
import io.byssus.proto.access.v1.DeleteRoleRequest;
import io.byssus.proto.access.v1.DescribeAccessRequest;
import io.byssus.proto.access.v1.DescribeAccessResponse;
import io.byssus.proto.access.v1.OidcProvider;
import io.byssus.proto.access.v1.PolicyChange;
import io.byssus.proto.access.v1.RevokeTokenRequest;
import io.byssus.proto.access.v1.SetOidcRequest;
import io.byssus.proto.internal.v1.ChangePolicyCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.OidcKeys;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.StoredToken;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Changes and describes the access policy. Only the leader serves it; dispatchers serve WhoAmI. */
public final class AccessService extends AccessServiceGrpc.AccessServiceImplBase {
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(3);

  private final Leadership leadership;
  private final PolicyService nodes;

  public AccessService(Leadership leadership, PolicyService nodes) {
    this.leadership = leadership;
    this.nodes = nodes;
  }

  @Override
  public void applyRoles(ApplyRolesRequest request, StreamObserver<PolicyChange> out) {
    change(ChangePolicyCommand.newBuilder().setApplyRoles(request), out);
  }

  @Override
  public void deleteRole(DeleteRoleRequest request, StreamObserver<PolicyChange> out) {
    change(ChangePolicyCommand.newBuilder().setDeleteRole(request), out);
  }

  @Override
  public void createToken(CreateTokenRequest request, StreamObserver<PolicyChange> out) {
    change(ChangePolicyCommand.newBuilder().setCreateToken(request), out);
  }

  @Override
  public void revokeToken(RevokeTokenRequest request, StreamObserver<PolicyChange> out) {
    change(ChangePolicyCommand.newBuilder().setRevokeToken(request), out);
  }

  @Override
  public void setOidc(SetOidcRequest request, StreamObserver<PolicyChange> out) {
    ChangePolicyCommand.Builder change = ChangePolicyCommand.newBuilder();
    OidcKeys.Builder oidc = change.getSetOidcBuilder();
    if (request.hasProvider()) {
      oidc.setProvider(request.getProvider());
      // The leader contacts only a provider that the rules accept.
      if (leadership.foresee(command(change)) instanceof Decision.Rejected rejected) {
        throw rejected.reason();
      }
      oidc.setKeys(firstKeys(request.getProvider()));
    }
    change(change, out);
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

  @Override
  public void describeAccess(
      DescribeAccessRequest request, StreamObserver<DescribeAccessResponse> out) {
    Policy policy = leadership.require().policy();
    DescribeAccessResponse.Builder response =
        DescribeAccessResponse.newBuilder()
            .setRevision(policy.getRevision())
            .addAllRoles(policy.getRolesList())
            .addAllTokens(policy.getTokensList().stream().map(StoredToken::getToken).toList());
    if (policy.hasOidc()) {
      response.setOidc(policy.getOidc());
    }
    out.onNext(response.build());
    out.onCompleted();
  }

  private void change(ChangePolicyCommand.Builder change, StreamObserver<PolicyChange> out) {
    ControlPlaneState after = leadership.submit(command(change), COMMIT_TIMEOUT);
    // With a handler, a response to a cancelled call is dropped instead of throwing.
    ((ServerCallStreamObserver<PolicyChange>) out).setOnCancelHandler(() -> {});
    var unused =
        nodes
            .confirmation(after, confirmationTimeout())
            .thenAccept(
                result -> {
                  out.onNext(result);
                  out.onCompleted();
                });
  }

  /** A member halts on a field that it does not know, so a newer caller's fields are removed. */
  private ControlCommand command(ChangePolicyCommand.Builder change) {
    return Formats.asOf(Formats.HIGHEST, leadership.command().setChangePolicy(change).build());
  }

  /** The response must arrive before the deadline; a retried deletion would find nothing. */
  private static Duration confirmationTimeout() {
    Deadline deadline = Context.current().getDeadline();
    long half =
        deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2;
    return Duration.ofNanos(Math.min(half, CONFIRMATION_TIMEOUT.toNanos()));
  }
}
