package io.byssus.cli.certs;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.certs.CertificateTree;
import io.byssus.runtime.certs.CertificateTree.Holder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus certs renew}. */
@Command(
    name = "renew",
    description = {
      "Replaces certificates and their keys, and keeps their names and hosts.",
      "The earlier certificates stay valid until they expire, unless each node's 'denied' file"
          + " lists their serial numbers."
    })
final class CertsRenewCommand extends Subcommand {

  @Parameters(paramLabel = "NAME", description = "The certificate folders to renew. Default: all")
  private List<String> names = new ArrayList<>();

  @Mixin private TreeOption directory;
  @Mixin private ValidityOption validity;

  @Override
  public Integer call() throws IOException {
    CertificateTree tree = directory.tree();
    List<Holder> chosen = new ArrayList<>(names.isEmpty() ? tree.holders() : List.of());
    for (String name : names) {
      chosen.add(
          tree.holder(name)
              .orElseThrow(
                  () ->
                      new ByssusException(
                          ErrorCode.INVALID_REQUEST,
                          tree.folder(name) + " has no certificate; see 'byssus certs list'")));
    }
    List<Holder> renewed = new ArrayList<>();
    for (Holder holder : chosen) {
      renewed.add(tree.renew(holder, validity.given()));
    }
    TreeOption.print(streams, renewed);
    return ExitCodes.OK;
  }
}
