package io.byssus.definitions;

import io.byssus.proto.definitions.v1.Endpoint;
import java.util.List;

/** Creates the endpoints of {@link DefinitionKind#reads} and {@link DefinitionKind#writes}. */
public final class Endpoints {
  private Endpoints() {}

  /** An endpoint that is not a table. The name must contain no credentials. */
  public static Endpoint of(String type, String name) {
    return Endpoint.newBuilder().setType(type).setName(name).build();
  }

  /** The tables, or patterns of tables, of a change source. */
  public static List<Endpoint> tables(String source, List<String> tables) {
    return tables.stream().map(table -> table(source, table)).toList();
  }

  /** A table of a change source. */
  public static Endpoint table(String source, String table) {
    return of("table", table).toBuilder().setSource(source).build();
  }
}
