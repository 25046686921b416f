package io.byssus.cli.access;

import picocli.CommandLine.Command;

/** {@code byssus access}: roles and the OIDC provider. */
@Command(
    name = "access",
    description = {
      "Manages roles and the OIDC provider.",
      "A role grants permissions to certificates, API tokens, OIDC users and OIDC groups. These"
          + " commands require TLS, and an admin certificate or the permission 'manage cluster'."
    },
    footer = {
      "",
      "Give an application access:",
      "  byssus token create shop-app > shop-app.token",
      "  byssus access apply -f roles.yaml",
      "  byssus whoami --token-file shop-app.token"
    },
    subcommands = {
      AccessApplyCommand.class,
      AccessListCommand.class,
      AccessDeleteCommand.class,
      AccessOidcCommand.class
    })
public final class AccessCommand {}
