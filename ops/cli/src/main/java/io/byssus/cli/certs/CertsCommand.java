package io.byssus.cli.certs;

import picocli.CommandLine.Command;

/** {@code byssus certs}. */
@Command(
    name = "certs",
    description = {
      "Creates and renews the TLS certificates of nodes and users.",
      "These commands only change files. Running processes and clients reload changed certificates"
          + " within seconds."
    },
    footer = {
      "",
      "Examples:",
      "  byssus certs create --out tls *.yaml",
      "  byssus certs issue user alice",
      "  byssus certs issue node server-4.yaml",
      "  byssus certs renew"
    },
    subcommands = {
      CertsCreateCommand.class,
      CertsIssueCommand.class,
      CertsRenewCommand.class,
      CertsListCommand.class,
      CertsRotateCommand.class
    })
public final class CertsCommand {}
