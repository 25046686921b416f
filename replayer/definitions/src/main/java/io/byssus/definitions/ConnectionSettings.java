package io.byssus.definitions;

import java.util.List;
import java.util.stream.Stream;

/**
 * Names the settings with which a definition connects to a server. A generation continues if its
 * login or address changes.
 *
 * @param block the key of the spec under which the settings stand
 * @param login the settings that cannot lead to other data
 * @param address the settings that can; the running generation must detect that
 * @param scope the settings that select other data, so that a change needs a new generation
 */
public record ConnectionSettings(
    String block, List<String> login, List<String> address, List<String> scope) {
  public ConnectionSettings {
    login = List.copyOf(login);
    address = List.copyOf(address);
    scope = List.copyOf(scope);
  }

  /** The settings that change in place. */
  public List<String> replaceable() {
    return Stream.concat(login.stream(), address.stream()).toList();
  }
}
