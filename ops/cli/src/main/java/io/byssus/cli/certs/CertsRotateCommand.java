package io.byssus.cli.certs;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.certs.CertificateTree;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus certs rotate}. */
@Command(
    name = "rotate",
    description = {
      "Replaces the certificate authority in three steps, without a restart.",
      "'trust' creates the next authority and adds it to every ca.crt. 'switch' reissues every"
          + " certificate from that authority. 'finish' deletes the previous authority and removes"
          + " it from every ca.crt. After each step, copy the certificate folders from --out to all"
          + " nodes and clients before continuing."
    })
final class CertsRotateCommand extends Subcommand {

  @Parameters(paramLabel = "STEP", description = "trust, switch or finish.")
  private String step;

  @Mixin private TreeOption directory;
  @Mixin private ValidityOption validity;

  @Override
  public Integer call() throws IOException {
    CertificateTree tree = directory.tree();
    switch (step) {
      case "trust" -> {
        tree.trustNextAuthority();
        report("Every ca.crt now contains both authorities.", "run 'byssus certs rotate switch'");
      }
      case "switch" -> {
        tree.switchAuthority(validity.given());
        report(
            "Every certificate is now from the new authority.", "run 'byssus certs rotate finish'");
      }
      case "finish" -> {
        tree.dropPreviousAuthority();
        report(
            "Every ca.crt now contains only the new authority.", "back up " + tree.authorityKey());
      }
      default ->
          throw new ByssusException(
              ErrorCode.INVALID_REQUEST,
              "STEP must be trust, switch or finish, got '" + step + "'");
    }
    return ExitCodes.OK;
  }

  private void report(String result, String next) {
    streams.out().println(result);
    streams.out().println("Copy the folders to all nodes and clients, then " + next + ".");
  }
}
