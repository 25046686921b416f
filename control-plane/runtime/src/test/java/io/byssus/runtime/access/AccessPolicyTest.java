package io.byssus.runtime.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.tls.CertificateName;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Grant;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.access.v1.Role;
import io.byssus.proto.internal.v1.Policy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessPolicyTest {
  private static final Identity APP = new Identity("token:app", List.of(), Optional.empty(), 1);

  @ParameterizedTest
  @CsvSource({
    "READ, namespace/cart, READ, namespace, cart, true",
    "READ, namespace/cart, DESCRIBE, namespace, cart, true",
    "READ, namespace/cart, WRITE, namespace, cart, false",
    "READ, namespace/cart, READ, namespace, cart-2, false",
    "READ, namespace/cart, READ, topic, cart, false",
    "WRITE, namespace/cart-*, READ, namespace, cart-2, true",
    "WRITE, namespace/cart-*, READ, namespace, cart, false",
    "MANAGE, namespace/*, WRITE, namespace, _signal-pages-1, false",
    "WRITE, namespace/_*, WRITE, namespace, _signal-pages-1, true",
    "MANAGE, View/shop-*, MANAGE, view, shop-orders, true",
    "MANAGE, View/shop-*, MANAGE, View/shop-x, orders, false",
    "MANAGE, namespace/*, DESCRIBE, cluster, '', false",
    "READ, cluster, READ, namespace, cart, false",
    "READ, cluster, DESCRIBE, cluster, '', true",
    "MANAGE, cluster, WRITE, namespace, _signal-pages-1, true"
  })
  void aGrantCoversItsLevelAndTheLowerOnesOnMatchingNames(
      Level granted, String pattern, Level wanted, String type, String name, boolean allowed) {
    AccessPolicy policy = policy("token:app", granted, pattern);

    assertEquals(allowed, policy.allows(APP, new Permission(wanted, type, name)));
  }

  @Test
  void aGroupsRoleAppliesToItsMembersOnly() {
    AccessPolicy policy = policy("group:shop", Level.READ, "namespace/cart");
    Identity member = new Identity("oidc:7", List.of("group:shop"), Optional.empty(), 1);
    Permission read = Permission.namespace(Level.READ, "cart");

    assertTrue(policy.allows(member, read));
    assertFalse(policy.allows(APP, read));
    assertEquals(List.of(), policy.rolesOf(member).get(0).getMembersList());
  }

  @ParameterizedTest
  @CsvSource({
    "ADMIN, true, true, true",
    "REPLAYER, true, true, false",
    "SERVER, true, false, false",
    "DISPATCHER, false, false, false",
    "CONTROL_PLANE, false, false, false",
    "USER, false, false, false"
  })
  void certificatesHaveFixedRightsWithoutAnyRole(
      CertificateRole role, boolean writes, boolean manages, boolean administers) {
    Identity holder = holder(role);

    assertEquals(writes, allows(holder, Permission.namespace(Level.WRITE, "_view-a-1")));
    assertEquals(manages, allows(holder, Permission.namespace(Level.MANAGE, "cart")));
    assertEquals(administers, allows(holder, Permission.MANAGE_CLUSTER));
  }

  @Test
  void replayersManageOnlyTheKindsThatTheNodeNames() {
    var policy = new AccessPolicy(Policy.getDefaultInstance(), Set.of("Copy"));
    Identity replayer = holder(CertificateRole.REPLAYER);

    assertTrue(policy.allows(replayer, new Permission(Level.MANAGE, "copy", "a")));
    assertTrue(policy.allows(replayer, new Permission(Level.DESCRIBE, "Source", "a")));
    assertFalse(policy.allows(replayer, new Permission(Level.READ, "Source", "a")));
    assertFalse(
        policy.allows(holder(CertificateRole.SERVER), new Permission(Level.READ, "Copy", "a")));
  }

  @Test
  void aRoleOfAUserDoesNotApplyToANodeWithTheSameName() {
    AccessPolicy policy = policy("cert:a", Level.MANAGE, "cluster");

    assertTrue(policy.allows(holder(CertificateRole.USER), Permission.MANAGE_CLUSTER));
    assertFalse(policy.allows(holder(CertificateRole.SERVER), Permission.MANAGE_CLUSTER));
  }

  private static boolean allows(Identity identity, Permission permission) {
    return AccessPolicy.EMPTY.allows(identity, permission);
  }

  private static Identity holder(CertificateRole role) {
    CertificateName name = new CertificateName("shop", role, "a");
    return new Identity(name.principal(), List.of(), Optional.of(name), 1);
  }

  private static AccessPolicy policy(String member, Level level, String pattern) {
    return new AccessPolicy(
        Policy.newBuilder()
            .addRoles(
                Role.newBuilder()
                    .setName("role")
                    .addMembers(member)
                    .addGrants(Grant.newBuilder().setLevel(level).setResource(pattern)))
            .build(),
        Set.of());
  }
}
