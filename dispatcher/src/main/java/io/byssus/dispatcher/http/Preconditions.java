package io.byssus.dispatcher.http;

import static io.netty.handler.codec.http.HttpHeaderNames.IF_MATCH;
import static io.netty.handler.codec.http.HttpHeaderNames.IF_NONE_MATCH;

import io.byssus.model.ByssusException;
import io.byssus.model.Limits;
import io.byssus.proto.log.v1.Condition;
import io.byssus.proto.log.v1.MustBeAbsent;
import io.byssus.proto.log.v1.MustBePresent;
import io.byssus.proto.log.v1.MustHaveTag;
import io.byssus.proto.log.v1.RecordTag;
import java.math.BigInteger;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Entity tags, and the headers If-Match and If-None-Match (RFC 9110, section 13.1). */
final class Preconditions {
  /** One element of a list, which may be empty. A tag can contain commas. */
  private static final Pattern ELEMENT =
      Pattern.compile("\\G[ \t]*+((?:W/)?\"[^\"]*+\")?[ \t]*+(?:,|\\z)");

  /** Matches only what {@link #entityTag} returns, because tags are compared as text. */
  private static final Pattern OWN_TAG =
      Pattern.compile("\"([1-9][0-9]{0,19})-(0|[1-9a-f][0-9a-f]{0,15})\"");

  /** Not valid in HTTP, but accepted: a scan reports a version, and a shell removes quotes. */
  private static final Pattern UNQUOTED = Pattern.compile("([0-9]{1,20})(-[0-9a-f]+)?");

  /** No record has the version 0. */
  private static final Condition NEVER = Condition.newBuilder().setVersionEquals(0).build();

  private Preconditions() {}

  static String entityTag(RecordTag tag) {
    return "\"%s-%x\"".formatted(Long.toUnsignedString(tag.getVersion()), tag.getValueHash());
  }

  /** The condition of a write, which the shard evaluates when it applies the write. */
  static Optional<Condition> ofWrite(HttpExchange exchange) {
    Optional<String> match = list(exchange, IF_MATCH);
    Optional<String> noneMatch = list(exchange, IF_NONE_MATCH);
    if (noneMatch.isEmpty()) {
      return match.map(Preconditions::parseIfMatch);
    }
    if (match.isPresent() || !noneMatch.get().equals("*")) {
      throw ByssusException.invalid("If-None-Match", "must be * for a write, without If-Match");
    }
    return Optional.of(Condition.newBuilder().setAbsent(MustBeAbsent.getDefaultInstance()).build());
  }

  /** Whether If-Match allows the response to a read. The tag is absent if the response has none. */
  static boolean allowRead(HttpExchange exchange, Optional<RecordTag> tag) {
    Condition condition = parseIfMatch(list(exchange, IF_MATCH).orElse("*"));
    return condition.hasPresent()
        || tag.filter(
                current ->
                    current.getVersion() == condition.getVersionEquals()
                        || condition.getTagIn().getTagsList().contains(current))
            .isPresent();
  }

  /** Whether If-None-Match lists the tag, in its strong or its weak form. */
  static boolean isUnchanged(HttpExchange exchange, RecordTag tag) {
    return list(exchange, IF_NONE_MATCH)
        .filter(tags -> tags.equals("*") || tags.contains(entityTag(tag)))
        .isPresent();
  }

  /** Several lines of a header form one list. */
  private static Optional<String> list(HttpExchange exchange, CharSequence name) {
    List<String> lines = exchange.request().headers().getAll(name);
    return lines.isEmpty() ? Optional.empty() : Optional.of(String.join(",", lines));
  }

  /** Weak and foreign tags are omitted, because they match no record. */
  static Condition parseIfMatch(String header) {
    if (header.equals("*")) {
      return Condition.newBuilder().setPresent(MustBePresent.getDefaultInstance()).build();
    }
    Matcher unquoted = UNQUOTED.matcher(header);
    if (unquoted.matches()) {
      return unquoted.group(2) != null
          ? parseIfMatch('"' + header + '"')
          : version(header)
              .map(version -> Condition.newBuilder().setVersionEquals(version).build())
              .orElse(NEVER);
    }
    Set<RecordTag> tags = new LinkedHashSet<>();
    Matcher element = ELEMENT.matcher(header);
    for (int at = 0; at < header.length(); at = element.end()) {
      if (!element.find()) {
        throw ByssusException.invalid(
            "If-Match", "must be * or a list of ETags with their quotes, got '" + header + "'");
      }
      Optional.ofNullable(element.group(1)).flatMap(Preconditions::ownTag).ifPresent(tags::add);
    }
    if (tags.size() > Limits.MAX_CONDITION_TAGS) {
      throw ByssusException.invalid(
          "If-Match",
          "must list at most %s ETags, got %s".formatted(Limits.MAX_CONDITION_TAGS, tags.size()));
    }
    return tags.isEmpty()
        ? NEVER
        : Condition.newBuilder().setTagIn(MustHaveTag.newBuilder().addAllTags(tags)).build();
  }

  private static Optional<RecordTag> ownTag(String entityTag) {
    Matcher parts = OWN_TAG.matcher(entityTag);
    if (!parts.matches()) {
      return Optional.empty();
    }
    long hash = Long.parseUnsignedLong(parts.group(2), 16);
    return version(parts.group(1))
        .map(version -> RecordTag.newBuilder().setVersion(version).setValueHash(hash).build());
  }

  private static Optional<Long> version(String digits) {
    return Optional.of(new BigInteger(digits))
        .filter(number -> number.bitLength() <= Long.SIZE)
        .map(BigInteger::longValue);
  }
}
