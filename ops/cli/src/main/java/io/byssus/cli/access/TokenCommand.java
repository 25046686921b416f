package io.byssus.cli.access;

import picocli.CommandLine.Command;

/** {@code byssus token}: API tokens. */
@Command(
    name = "token",
    description = {
      "Creates, lists and revokes API tokens.",
      "A token identifies its holder as token:NAME. It has only the permissions of the roles that"
          + " list this name as a member; see 'byssus access'."
    },
    subcommands = {TokenCreateCommand.class, TokenListCommand.class, TokenRevokeCommand.class})
public final class TokenCommand {}
