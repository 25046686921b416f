package io.byssus.model;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The syntax of role names, token names, members and resource patterns. Each check returns a
 * problem that completes the sentence "the name …" and never repeats the text, which could be a
 * token that was pasted by mistake.
 */
public final class AccessNames {
  /** The resource types other than definition kinds, which begin with a capital letter. */
  public static final List<String> RESOURCE_TYPES =
      List.of(
          "cluster",
          "namespace",
          "topic",
          "worker",
          "secret",
          "address",
          "plugin",
          "history",
          "replayer");

  /** The maximum number of a role's members, and of its grants. */
  public static final int MAX_ROLE_ENTRIES = 256;

  private static final int MAX_MEMBER_NAME = 255;
  private static final int MAX_RESOURCE = 512;
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,62}");
  private static final Pattern CERTIFICATE_NAME = Pattern.compile("[A-Za-z0-9._@-]+");
  private static final Pattern KIND = Pattern.compile("[A-Z][A-Za-z0-9]{0,61}");
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}]");
  private static final Pattern TOKEN = Pattern.compile(ApiTokens.PREFIX + "\\p{XDigit}{16}_");
  private static final Pattern ADDRESS =
      Pattern.compile("\\*|(\\[[0-9a-f:.]+]|[a-z0-9._-]+):(\\*|[1-9][0-9]{0,4})");

  private AccessNames() {}

  /** Checks the name of a role or of an API token. */
  public static Optional<String> nameProblem(String name) {
    return unless(
        NAME.matcher(name).matches(),
        "must be 1 to 63 characters of a-z, 0-9, '.', '_' and '-', starting with a letter or"
            + " digit");
  }

  /** Checks a member of a role. */
  public static Optional<String> memberProblem(String member) {
    if (TOKEN.matcher(member).find()) {
      return Optional.of("must be token:NAME, with the token's name instead of its secret text");
    }
    int colon = member.indexOf(':');
    String name = member.substring(colon + 1);
    return switch (member.substring(0, colon + 1)) {
      case "token:" -> nameProblem(name).map(problem -> "has a name that " + problem);
      case "cert:" ->
          unless(
              name.length() <= MAX_MEMBER_NAME && CERTIFICATE_NAME.matcher(name).matches(),
              "must have a name of 1 to 255 characters of A-Z, a-z, 0-9, '.', '_', '@' and '-'");
      case "oidc:", "group:" ->
          isClaim(name)
              ? unless(!name.endsWith("*"), "must be an exact name; members have no wildcards")
              : Optional.of(
                  "must have a name of 1 to 255 characters, without control characters or"
                      + " surrounding spaces");
      default -> Optional.of("must be cert:NAME, token:NAME, oidc:SUBJECT or group:NAME");
    };
  }

  /** Whether a role can name this OIDC subject or group. */
  public static boolean isClaim(String name) {
    return isPlainText(name, MAX_MEMBER_NAME);
  }

  /** Checks a resource pattern. Any type that has the form of a definition kind is accepted. */
  public static Optional<String> resourceProblem(String resource) {
    if (resource.equals(Permission.CLUSTER)) {
      return Optional.empty();
    }
    int slash = resource.indexOf('/');
    if (slash < 0 || resource.length() > MAX_RESOURCE) {
      return Optional.of("must be cluster or TYPE/NAME, with at most 512 characters");
    }
    String type = resource.substring(0, slash);
    String name = resource.substring(slash + 1);
    if (!RESOURCE_TYPES.contains(type) && !isKind(type)) {
      return Optional.of(
          "must have a definition kind or one of these types: "
              + String.join(", ", RESOURCE_TYPES));
    }
    if (!isPlainText(name, MAX_RESOURCE)) {
      return Optional.of(
          "must have a name or * after the slash, without control characters or surrounding"
              + " spaces");
    }
    if (name.lastIndexOf('*', name.length() - 2) >= 0) {
      return Optional.of("may contain * only at its end");
    }
    return switch (type) {
      case Permission.CLUSTER -> Optional.of("must be cluster, without a name");
      case "address" -> addressProblem(name, "address/");
      case "secret" -> secretProblem(name);
      default -> Optional.empty();
    };
  }

  /** Patterns ignore the case of a type, so {@code Cluster/*} must not pass as a kind. */
  private static boolean isKind(String type) {
    return KIND.matcher(type).matches()
        && RESOURCE_TYPES.stream().noneMatch(type::equalsIgnoreCase);
  }

  private static Optional<String> secretProblem(String name) {
    int at = name.indexOf('@');
    if (at < 0 && name.endsWith("*")) {
      return Optional.empty();
    }
    return addressProblem(at < 1 ? "" : name.substring(at + 1), "secret/NAME@");
  }

  /** A partial host such as {@code db*} would also match {@code db.example.com}. */
  private static Optional<String> addressProblem(String address, String prefix) {
    return unless(
        ADDRESS.matcher(address).matches(),
        "must be %1$sHOST:PORT, %1$sHOST:* or %1$s*, with a complete host in lower case"
            .formatted(prefix));
  }

  private static boolean isPlainText(String text, int maxLength) {
    return !text.isEmpty()
        && text.length() <= maxLength
        && text.equals(text.strip())
        && !CONTROL.matcher(text).find();
  }

  private static Optional<String> unless(boolean valid, String problem) {
    return valid ? Optional.empty() : Optional.of(problem);
  }
}
