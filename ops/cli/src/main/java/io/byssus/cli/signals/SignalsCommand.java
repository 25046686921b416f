package io.byssus.cli.signals;

import picocli.CommandLine.Command;

/** {@code byssus signals}: what is computed from the events of users. */
@Command(
    name = "signals",
    description = "Reads the results computed from user events.",
    subcommands = {
      SignalsTestCommand.class,
      SignalsSendCommand.class,
      SignalsQueryCommand.class,
      SignalsSessionCommand.class,
      SignalsValuesCommand.class,
      SignalsMembersCommand.class,
      SignalsForgetCommand.class
    })
public final class SignalsCommand {}
