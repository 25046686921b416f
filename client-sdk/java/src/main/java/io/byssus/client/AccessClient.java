package io.byssus.client;

import com.google.protobuf.ByteString;
import io.byssus.client.access.AccessDescription;
import io.byssus.client.access.CallerDescription;
import io.byssus.client.access.CreatedToken;
import io.byssus.client.access.OidcProvider;
import io.byssus.client.access.PolicyChange;
import io.byssus.client.access.Role;
import io.byssus.client.calls.Durations;
import io.byssus.client.internal.admin.AccessCodec;
import io.byssus.model.ApiTokens;
import io.byssus.proto.access.v1.AccessServiceGrpc;
import io.byssus.proto.access.v1.CreateTokenRequest;
import io.byssus.proto.access.v1.DeleteRoleRequest;
import io.byssus.proto.access.v1.DescribeAccessRequest;
import io.byssus.proto.access.v1.RevokeTokenRequest;
import io.byssus.proto.access.v1.SetOidcRequest;
import io.byssus.proto.access.v1.WhoAmIRequest;
import io.grpc.MethodDescriptor;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;

/**
 * Manages a cluster's roles, API tokens and OIDC provider.
 *
 * <pre>{@code
 * CreatedToken token = client.access().createToken("shop-app");
 * client.access().applyRoles(
 *     Role.of("shop", "token:shop-app").granting(AccessLevel.WRITE, "namespace/cart-*"));
 * }</pre>
 *
 * <p>A change returns when all dispatchers and servers enforce it, or after a few seconds with the
 * names of those that have not confirmed it.
 *
 * <p>Except for {@link #whoAmI}, every method requires TLS and the permission {@code manage
 * cluster}, in every security mode. Every method throws as those of {@link AdminClient} do, and
 * {@link RefusedException} with code {@code FORMAT_NOT_RAISED} for a change before the cluster's
 * upgrade is finished.
 */
public final class AccessClient {
  private final ByssusClient client;
  private final Duration deadline;

  AccessClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /** Returns a copy with another deadline for each call, which must be positive. */
  public AccessClient withDeadline(Duration newDeadline) {
    return new AccessClient(client, Durations.requirePositive(newDeadline));
  }

  /** Returns this client's identity and roles. */
  public CallerDescription whoAmI() {
    var request = WhoAmIRequest.getDefaultInstance();
    return AccessCodec.caller(client.call(deadline, AccessServiceGrpc.getWhoAmIMethod(), request));
  }

  /** Returns all roles and tokens, and the OIDC provider. */
  public AccessDescription describe() {
    var request = DescribeAccessRequest.getDefaultInstance();
    return AccessCodec.access(
        client.call(deadline, AccessServiceGrpc.getDescribeAccessMethod(), request));
  }

  /** As {@link #applyRoles(List)}. */
  public PolicyChange applyRoles(Role... roles) {
    return applyRoles(List.of(roles));
  }

  /**
   * Creates or replaces roles, all or none. Other roles are kept. Without roles, the call only
   * waits for the nodes to confirm the current policy.
   */
  public PolicyChange applyRoles(List<Role> roles) {
    return change(AccessServiceGrpc.getApplyRolesMethod(), AccessCodec.applyRoles(roles));
  }

  /**
   * Deletes a role.
   *
   * @throws RefusedException with code {@code NOT_FOUND_IN_CLUSTER} if there is no such role
   */
  public PolicyChange deleteRole(String name) {
    var request = DeleteRoleRequest.newBuilder().setRetryId(retryId()).setName(name).build();
    return change(AccessServiceGrpc.getDeleteRoleMethod(), request);
  }

  /** As {@link #createToken(String, Duration)}, valid for 90 days. */
  public CreatedToken createToken(String name) {
    return createToken(CreateTokenRequest.newBuilder().setName(name));
  }

  /**
   * Generates an API token for the principal {@code token:NAME}, and sends its hash to the cluster.
   * Earlier tokens of that name stay valid, so that one can replace another without an outage.
   *
   * @param lifetime 1 second to 3,650 days
   */
  public CreatedToken createToken(String name, Duration lifetime) {
    // The cluster would read 0 as the default.
    long millis = Math.max(1, Durations.millis(lifetime));
    return createToken(CreateTokenRequest.newBuilder().setName(name).setLifetimeMs(millis));
  }

  private CreatedToken createToken(CreateTokenRequest.Builder request) {
    String text = ApiTokens.generate(new SecureRandom());
    String id = ApiTokens.id(text).orElseThrow();
    request.setId(id).setSha256(ByteString.copyFrom(ApiTokens.hash(text)));
    return new CreatedToken(
        text, id, change(AccessServiceGrpc.getCreateTokenMethod(), request.build()));
  }

  /**
   * Revokes all tokens of a name.
   *
   * @throws RefusedException with code {@code NOT_FOUND_IN_CLUSTER} if there is none
   */
  public PolicyChange revokeToken(String name) {
    var request = RevokeTokenRequest.newBuilder().setRetryId(retryId()).setName(name).build();
    return change(AccessServiceGrpc.getRevokeTokenMethod(), request);
  }

  /** As {@link #revokeToken(String)}, but only the token with this id. */
  public PolicyChange revokeToken(String name, String id) {
    if (id.isEmpty()) {
      // The cluster would revoke all tokens of the name.
      throw InvalidRequestException.of("id", "must not be empty");
    }
    var request =
        RevokeTokenRequest.newBuilder().setRetryId(retryId()).setName(name).setId(id).build();
    return change(AccessServiceGrpc.getRevokeTokenMethod(), request);
  }

  /**
   * Accepts the tokens of this provider, instead of any earlier one. The control plane fetches the
   * provider's keys now and every five minutes.
   *
   * @throws InvalidRequestException also if the keys cannot be fetched
   */
  public PolicyChange setOidc(OidcProvider provider) {
    return change(AccessServiceGrpc.getSetOidcMethod(), AccessCodec.setOidc(provider));
  }

  /** Stops accepting OIDC tokens. */
  public PolicyChange removeOidc() {
    return change(AccessServiceGrpc.getSetOidcMethod(), SetOidcRequest.getDefaultInstance());
  }

  private <Q> PolicyChange change(
      MethodDescriptor<Q, io.byssus.proto.access.v1.PolicyChange> method, Q request) {
    return AccessCodec.change(client.call(deadline, method, request));
  }

  private static long retryId() {
    return new SecureRandom().nextLong();
  }
}
