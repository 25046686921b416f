package io.byssus.sinks;

import io.byssus.definitions.Needs;
import io.byssus.runtime.config.HostPort;
import io.byssus.tables.TableName;
import io.byssus.tables.TablePattern;
import io.byssus.tables.origin.Tls;
import java.util.List;
import java.util.Optional;

/** Derives the permissions that the author of a sink needs. */
final class SinkNeeds {
  private SinkNeeds() {}

  static Needs of(String name, SinkSpec spec) {
    Needs needs = new Needs();
    if (spec.derived().isPresent()) {
      needs.readsResults(spec.from());
    }
    if (spec.target() instanceof SinkSpec.OpenSearch search) {
      needs.connection(
          Needs.addressOf(search.url()), search.passwordFile(), search.certificateFile());
    } else if (spec.target() instanceof SinkSpec.Redis redis) {
      needs.connection(
          redis.address().toString(),
          redis.passwordFile(),
          redis.tls().flatMap(Tls::certificateFile));
    } else if (spec.target() instanceof SinkSpec.Memcached memcached) {
      for (HostPort address : memcached.addresses()) {
        needs.connection(address.toString(), Optional.empty(), Optional.empty());
      }
    } else if (spec.target() instanceof WebhookSpec webhook) {
      webhook.addNeeds(name, spec, needs);
    } else {
      for (String tables : spec.tables().isEmpty() ? List.of("*.*") : spec.tables()) {
        needs.serves(servedNames(name, spec, tables));
      }
    }
    return needs;
  }

  /**
   * The served name of a table. For a pattern, the common prefix of the names followed by {@code
   * *}, because tables that are created later are served too.
   */
  private static String servedNames(String sink, SinkSpec spec, String tables) {
    if (!TablePattern.isPattern(tables)) {
      return spec.served(sink, TableName.parse(tables));
    }
    String database = tables.substring(0, tables.indexOf('.'));
    String served =
        spec.served(
            sink, TablePattern.isPattern(database) ? "*" : SinkSpec.namePart(database), "*");
    return served.substring(0, served.indexOf('*') + 1);
  }
}
