package io.byssus.cli.signals;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.kv.AfterOption;
import io.byssus.client.ByssusClient;
import io.byssus.client.signals.Signal;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus signals session}: the latest session or the current window of a user. */
@Command(
    name = "session",
    description = {
      "Prints the latest session of a user as JSON. The session may still be open.",
      "If the definition has windows, prints the current window that ends first."
    },
    footer = {"", "Example:", "  byssus signals session visits visitor-7"})
final class SignalsSessionCommand extends ClientCommand {
  @Mixin private AfterOption after;

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the Session definition.")
  private String name;

  @Parameters(index = "1", paramLabel = "USER", description = "The user.")
  private String user;

  @Override
  protected int run(ByssusClient client) {
    Optional<Signal> session = after.signals(client).session(name, user);
    session.ifPresentOrElse(
        found ->
            streams
                .out()
                .println("{\"start\":\"" + found.time() + "\"," + found.value().substring(1)),
        () -> streams.err().println(user + " had no session, or no event in the current window"));
    return session.isPresent() ? ExitCodes.OK : ExitCodes.NOT_FOUND;
  }
}
