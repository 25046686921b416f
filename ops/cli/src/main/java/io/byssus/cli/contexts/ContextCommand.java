package io.byssus.cli.contexts;

import picocli.CommandLine.Command;

/** {@code byssus context}. */
@Command(
    name = "context",
    description = {
      "Stores the addresses and credentials of clusters under names.",
      "Contexts are stored in ~/.byssus/config, or in the file that BYSSUS_CONFIG names. A command"
          + " with --endpoint or BYSSUS_ENDPOINT uses no context."
    },
    footer = {
      "",
      "Examples:",
      "  byssus context add prod --endpoint db.example.org:7400 --tls tls/admin",
      "  byssus context use prod",
      "  byssus status --context prod"
    },
    subcommands = {
      ContextAddCommand.class,
      ContextUseCommand.class,
      ContextListCommand.class,
      ContextRemoveCommand.class
    })
public final class ContextCommand {}
