package io.byssus.cli.certs;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.clustermap.tls.CertificateRole;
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

/** {@code byssus certs issue}. */
@Command(
    name = "issue",
    description = {
      "Issues certificates for users, administrators or nodes.",
      "Each is written to the folder DIR/NAME, replacing any earlier certificate. A user has the"
          + " permissions of the roles that list the member cert:NAME. An administrator has every"
          + " permission."
    },
    footer = {
      "",
      "Examples:",
      "  byssus certs issue user alice --valid-for 90d",
      "  byssus certs issue admin on-call --valid-for 12h",
      "  byssus certs issue node dispatcher-1.yaml --host db.example.org"
    })
final class CertsIssueCommand extends Subcommand {

  @Parameters(index = "0", paramLabel = "KIND", description = "user, admin or node.")
  private String kind;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "NAME",
      description = "The holders' names; for nodes, their configuration files. " + NodeFiles.HELP)
  private List<String> names = new ArrayList<>();

  @Mixin private TreeOption directory;
  @Mixin private NodeFiles nodeFiles;
  @Mixin private ValidityOption validity;

  @Override
  public Integer call() throws IOException {
    CertificateTree tree = directory.tree();
    List<Holder> issued = new ArrayList<>();
    switch (kind) {
      case "node" -> {
        for (NodeFiles.Node node : nodeFiles.read(names)) {
          issued.add(tree.issue(node.role(), node.id(), node.hosts(), validity.get()));
        }
      }
      case "user", "admin" -> {
        if (names.isEmpty()) {
          throw new ByssusException(ErrorCode.INVALID_REQUEST, "missing required parameter: NAME");
        }
        CertificateRole role = CertificateRole.named(kind).orElseThrow();
        names.forEach(name -> CertificateTree.checkName(role, name));
        for (String name : names) {
          issued.add(tree.issue(role, name, List.of(), validity.get()));
        }
      }
      default ->
          throw new ByssusException(
              ErrorCode.INVALID_REQUEST, "KIND must be user, admin or node, got '" + kind + "'");
    }
    TreeOption.print(streams, issued);
    return ExitCodes.OK;
  }
}
