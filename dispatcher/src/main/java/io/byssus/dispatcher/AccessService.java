package io.byssus.dispatcher;

import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.model.AccessNames;
import io.byssus.model.ByssusException;
import io.byssus.proto.access.v1.AccessServiceGrpc;
import io.byssus.proto.access.v1.ApplyRolesRequest;
import io.byssus.proto.access.v1.CreateTokenRequest;
import io.byssus.proto.access.v1.DeleteRoleRequest;
import io.byssus.proto.access.v1.PolicyChange;
import io.byssus.proto.access.v1.RevokeTokenRequest;
import io.byssus.proto.access.v1.Role;
import io.byssus.proto.access.v1.WhoAmIResponse;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.access.Identity;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Answers WhoAmI from this dispatcher's policy, and forwards the other calls to the leader of the
 * control plane.
 */
final class AccessService implements BindableService {
  private static final int MAX_AUDITED_NAMES = 1_000;

  private final LeaderCalls leader;

  AccessService(LeaderCalls leader) {
    this.leader = leader;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(AccessServiceGrpc.getServiceDescriptor())
        .unary(AccessServiceGrpc.getWhoAmIMethod(), request -> whoAmI())
        .unary(AccessServiceGrpc.getApplyRolesMethod(), this::applyRoles)
        .unary(AccessServiceGrpc.getDeleteRoleMethod(), this::deleteRole)
        .unary(AccessServiceGrpc.getCreateTokenMethod(), this::createToken)
        .unary(AccessServiceGrpc.getRevokeTokenMethod(), this::revokeToken)
        .forwardRest(leader);
  }

  private static WhoAmIResponse whoAmI() {
    Caller caller = Caller.current();
    Identity identity = caller.identity();
    return WhoAmIResponse.newBuilder()
        .setPrincipal(identity.principal())
        .addAllGroups(identity.groups())
        .addAllRoles(caller.roles())
        .setAdmin(identity.is(CertificateRole.ADMIN))
        .setMode(caller.mode().text())
        .setExpiresMs(identity.expiresMs())
        .build();
  }

  private PolicyChange applyRoles(ApplyRolesRequest request) {
    audit("role", request.getRolesList().stream().map(Role::getName));
    for (int i = 0; i < request.getRolesCount(); i++) {
      requireKnownKinds(request.getRoles(i), "roles[" + i + "]");
    }
    return leader.call(AccessServiceGrpc.getApplyRolesMethod(), request);
  }

  /** The control plane checks everything else, but has no list of the definition kinds. */
  private static void requireKnownKinds(Role role, String field) {
    for (int i = 0; i < role.getGrantsCount(); i++) {
      Optional<String> problem =
          DefinitionKinds.resourceTypeProblem(role.getGrants(i).getResource());
      if (problem.isPresent()) {
        throw ByssusException.invalid(field + ".grants[" + i + "].resource", problem.get());
      }
    }
  }

  private PolicyChange deleteRole(DeleteRoleRequest request) {
    audit("role", Stream.of(request.getName()));
    return leader.call(AccessServiceGrpc.getDeleteRoleMethod(), request);
  }

  private PolicyChange createToken(CreateTokenRequest request) {
    audit("token", Stream.of(request.getName()));
    return leader.call(AccessServiceGrpc.getCreateTokenMethod(), request);
  }

  private PolicyChange revokeToken(RevokeTokenRequest request) {
    audit("token", Stream.of(request.getName()));
    return leader.call(AccessServiceGrpc.getRevokeTokenMethod(), request);
  }

  /** Omits invalid names, because one of them could be a token's text. */
  private static void audit(String type, Stream<String> names) {
    Caller.current()
        .audit(
            names
                .filter(name -> AccessNames.nameProblem(name).isEmpty())
                .limit(MAX_AUDITED_NAMES)
                .map(name -> type + "/" + name)
                .toList());
  }
}
