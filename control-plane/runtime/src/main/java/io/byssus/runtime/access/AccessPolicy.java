package io.byssus.runtime.access;

import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.model.Permission;
import io.byssus.model.ResourcePattern;
import io.byssus.proto.access.v1.Grant;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.access.v1.Role;
import io.byssus.proto.internal.v1.Policy;
import io.byssus.proto.internal.v1.StoredToken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One revision of the roles and tokens, indexed for the checks of each call. Immutable. */
final class AccessPolicy {
  /** Admits only nodes and admin certificates. */
  static final AccessPolicy EMPTY = new AccessPolicy(Policy.getDefaultInstance(), Set.of());

  private final Policy stored;
  private final Set<String> replayerKinds;
  private final Map<String, List<Granted>> grantsByMember = new HashMap<>();
  private final Map<String, StoredToken> tokensById = new HashMap<>();

  private record Granted(int level, ResourcePattern resources) {
    boolean covers(Permission wanted) {
      return level >= wanted.level().getNumber() && resources.matches(wanted);
    }
  }

  /**
   * @param replayerKinds the kinds whose definitions replayers may manage
   */
  AccessPolicy(Policy stored, Set<String> replayerKinds) {
    this.replayerKinds = Set.copyOf(replayerKinds);
    this.stored = stored;
    for (Role role : stored.getRolesList()) {
      List<Granted> grants = role.getGrantsList().stream().map(AccessPolicy::granted).toList();
      for (String member : role.getMembersList()) {
        grantsByMember.computeIfAbsent(member, unused -> new ArrayList<>()).addAll(grants);
      }
    }
    stored.getTokensList().forEach(token -> tokensById.put(token.getToken().getId(), token));
  }

  private static Granted granted(Grant grant) {
    int level = grant.getLevel() == Level.UNRECOGNIZED ? 0 : grant.getLevelValue();
    return new Granted(level, ResourcePattern.of(grant.getResource()));
  }

  Policy stored() {
    return stored;
  }

  Optional<StoredToken> token(String id) {
    return Optional.ofNullable(tokensById.get(id));
  }

  boolean allows(Identity identity, Permission wanted) {
    if (identity.is(CertificateRole.ADMIN)) {
      return true;
    }
    if (identity.isNode()) {
      return allowsNode(identity, wanted);
    }
    if (allowsMember(identity.principal(), wanted)) {
      return true;
    }
    for (String group : identity.groups()) {
      if (allowsMember(group, wanted)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Replayers maintain the results of definitions, look up their inputs, and start the scheduled
   * verifications. Servers write restored namespaces.
   */
  private boolean allowsNode(Identity node, Permission wanted) {
    boolean namespace = wanted.type().equals(Permission.NAMESPACE);
    if (node.is(CertificateRole.REPLAYER)) {
      return namespace
          || replayerKinds.stream().anyMatch(wanted.type()::equalsIgnoreCase)
          || (wanted.level() == Level.DESCRIBE && !wanted.type().equals(Permission.CLUSTER));
    }
    return namespace && node.is(CertificateRole.SERVER) && wanted.level() != Level.MANAGE;
  }

  private boolean allowsMember(String member, Permission wanted) {
    for (Granted granted : grantsByMember.getOrDefault(member, List.of())) {
      if (granted.covers(wanted) || granted.covers(Permission.MANAGE_CLUSTER)) {
        return true;
      }
    }
    return false;
  }

  /** The roles of an identity, without their members. */
  List<Role> rolesOf(Identity identity) {
    return stored.getRolesList().stream()
        .filter(
            role ->
                role.getMembersList().contains(identity.principal())
                    || identity.groups().stream().anyMatch(role.getMembersList()::contains))
        .map(role -> role.toBuilder().clearMembers().build())
        .toList();
  }
}
