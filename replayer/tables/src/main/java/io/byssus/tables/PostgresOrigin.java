package io.byssus.tables;

import io.byssus.definitions.Needs;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import java.util.Optional;

/** A PostgreSQL database. Its tables are named {@code SCHEMA.TABLE}. */
public record PostgresOrigin(HostPort address) implements Origin {
  /** Reads the block {@code postgresql}. */
  static PostgresOrigin read(Section r) {
    r.about("the database's address and credentials");
    return new PostgresOrigin(r.address("address").about("the address of the server").required());
  }

  @Override
  public Needs needs() {
    return new Needs().connection(address.toString(), Optional.empty(), Optional.empty());
  }
}
