package io.byssus.changes.namespace;

import io.byssus.changes.database.ClusterClients;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.SourceDriver;
import io.byssus.client.ByssusClient;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Captures a namespace of this cluster. */
public final class NamespaceDriver implements SourceDriver {
  @Override
  public Class<NamespaceOrigin> originType() {
    return NamespaceOrigin.class;
  }

  @Override
  public String id() {
    return NamespaceDatabase.ORIGIN;
  }

  @Override
  public Map<String, String> settings(
      ChangeSourceSpec spec,
      String identity,
      UnaryOperator<String> secrets,
      Map<String, String> clients) {
    return NamespaceDatabase.settings((NamespaceOrigin) spec.origin());
  }

  @Override
  public Database database(Map<String, String> config) {
    return new NamespaceDatabase(config, ClusterClients.of(config));
  }

  @Override
  public Database database(Map<String, String> config, ByssusClient client) {
    return new NamespaceDatabase(config, client);
  }
}
