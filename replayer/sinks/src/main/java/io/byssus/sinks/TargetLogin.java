package io.byssus.sinks;

import java.util.Map;
import java.util.function.UnaryOperator;

/** Tries a sink's new login, because a sink without changes to write would not find it wrong. */
final class TargetLogin {
  /** The user is known, and needs no permission for the server's description. */
  private static final int FORBIDDEN = 403;

  private TargetLogin() {}

  /** Throws if the target is unreachable or rejects the login. */
  static void check(SinkSpec.Target target, UnaryOperator<String> secrets, String sink) {
    if (target instanceof SinkSpec.OpenSearch search) {
      new OpenSearchServer(search, secrets).ask("GET", "/", Map.of(), FORBIDDEN);
    } else if (target instanceof SinkSpec.Redis redis) {
      try (var server = new RedisServer(redis, secrets, sink)) {
        server.login();
      }
    }
  }
}
