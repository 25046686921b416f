package io.byssus.cli.changes;

import picocli.CommandLine.Command;

/** {@code byssus changes}: the changes that a ChangeSource captures. */
@Command(
    name = "changes",
    description = "Reads changes captured from databases.",
    subcommands = {
      ChangesTailCommand.class,
      ChangesSnapshotCommand.class,
      ChangesDeadLettersCommand.class,
      ChangesVerifyCommand.class
    })
public final class ChangesCommand {}
