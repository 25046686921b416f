package io.byssus.controlplane.state;

import io.byssus.model.AccessNames;
import io.byssus.model.ApiTokens;
import io.byssus.proto.access.v1.ApplyRolesRequest;
import io.byssus.proto.access.v1.CreateTokenRequest;
import io.byssus.proto.access.v1.Grant;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.access.v1.OidcProvider;
import io.byssus.proto.access.v1.RevokeTokenRequest;
import io.byssus.proto.access.v1.Role;
import io.byssus.proto.internal.v1.OidcKeys;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The limits on each role, token and OIDC provider. */
final class AccessChecks {
  static final int MAX_KEY_SET_CHARACTERS = 256 * 1024;
  // The problems travel in a gRPC trailer, so their number is bounded.
  private static final int MAX_PROBLEMS = 10;
  private static final int MAX_SETTING_CHARACTERS = 1_024;
  private static final int MAX_AUTHORITY_CHARACTERS = 64 * 1024;
  private static final int HASH_BYTES = 32;
  private static final Duration MIN_LIFETIME = Duration.ofSeconds(1);
  private static final Duration MAX_LIFETIME = Duration.ofDays(3_650);
  private static final Pattern TOKEN_ID = Pattern.compile("[0-9a-f]{" + ApiTokens.ID_DIGITS + "}");

  private AccessChecks() {}

  static void check(ApplyRolesRequest request) {
    RequestChecks checks = new RequestChecks(MAX_PROBLEMS);
    Set<String> names = new HashSet<>();
    for (int i = 0; i < request.getRolesCount(); i++) {
      Role role = request.getRoles(i);
      role(checks, "roles[" + i + "]", role);
      checks.require(names.add(role.getName()), "roles[" + i + "].name", "must be unique");
    }
    checks.done();
  }

  private static void role(RequestChecks checks, String field, Role role) {
    add(checks, field + ".name", AccessNames.nameProblem(role.getName()));
    count(checks, field + ".members", role.getMembersCount(), AccessNames.MAX_ROLE_ENTRIES);
    count(checks, field + ".grants", role.getGrantsCount(), AccessNames.MAX_ROLE_ENTRIES);
    for (int i = 0; i < role.getMembersCount(); i++) {
      add(checks, field + ".members[" + i + "]", AccessNames.memberProblem(role.getMembers(i)));
    }
    for (int i = 0; i < role.getGrantsCount(); i++) {
      Grant grant = role.getGrants(i);
      String grantField = field + ".grants[" + i + "]";
      checks.require(
          grant.getLevelValue() >= Level.DESCRIBE_VALUE
              && grant.getLevelValue() <= Level.MANAGE_VALUE,
          grantField + ".level",
          "must be DESCRIBE, READ, WRITE or MANAGE");
      add(checks, grantField + ".resource", AccessNames.resourceProblem(grant.getResource()));
    }
  }

  static void checkName(String name) {
    RequestChecks checks = new RequestChecks(MAX_PROBLEMS);
    add(checks, "name", AccessNames.nameProblem(name));
    checks.done();
  }

  static void check(CreateTokenRequest request) {
    RequestChecks checks = new RequestChecks(MAX_PROBLEMS);
    add(checks, "name", AccessNames.nameProblem(request.getName()));
    tokenId(checks, request.getId());
    checks.require(request.getSha256().size() == HASH_BYTES, "sha256", "must be 32 bytes");
    long lifetime = request.getLifetimeMs();
    checks.require(
        lifetime == 0
            || (lifetime >= MIN_LIFETIME.toMillis() && lifetime <= MAX_LIFETIME.toMillis()),
        "lifetime_ms",
        "must be 1 second to " + MAX_LIFETIME.toDays() + " days");
    checks.done();
  }

  static void check(RevokeTokenRequest request) {
    RequestChecks checks = new RequestChecks(MAX_PROBLEMS);
    add(checks, "name", AccessNames.nameProblem(request.getName()));
    if (!request.getId().isEmpty()) {
      tokenId(checks, request.getId());
    }
    checks.done();
  }

  private static void tokenId(RequestChecks checks, String id) {
    checks.require(
        TOKEN_ID.matcher(id).matches(), "id", "must be 16 hexadecimal digits in lower case");
  }

  static void check(OidcKeys oidc) {
    RequestChecks checks = new RequestChecks(MAX_PROBLEMS);
    OidcProvider provider = oidc.getProvider();
    checks.length("provider.issuer", provider.getIssuer(), 1, MAX_SETTING_CHARACTERS);
    checks.length("provider.audience", provider.getAudience(), 1, MAX_SETTING_CHARACTERS);
    checks.length("provider.keys_url", provider.getKeysUrl(), 0, MAX_SETTING_CHARACTERS);
    checks.require(
        isHttps(provider.getKeysUrl()),
        "provider.keys_url",
        "must be an https URL without a user name or password");
    checks.length("provider.groups_claim", provider.getGroupsClaim(), 0, MAX_SETTING_CHARACTERS);
    checks.length("provider.keys_ca", provider.getKeysCa(), 0, MAX_AUTHORITY_CHARACTERS);
    checks.require(
        !provider.getKeysCa().contains("PRIVATE KEY"),
        "provider.keys_ca",
        "must contain only certificates, but contains a private key");
    checks.length("keys", oidc.getKeys(), 0, MAX_KEY_SET_CHARACTERS);
    checks.done();
  }

  private static boolean isHttps(String url) {
    try {
      URI uri = new URI(url);
      return "https".equals(uri.getScheme()) && uri.getHost() != null && uri.getUserInfo() == null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static void count(RequestChecks checks, String field, int count, int max) {
    checks.require(
        count <= max,
        field,
        "has " + count + " entries; the limit is " + max + ", so split the role");
  }

  private static void add(RequestChecks checks, String field, Optional<String> problem) {
    problem.ifPresent(text -> checks.require(false, field, text));
  }
}
