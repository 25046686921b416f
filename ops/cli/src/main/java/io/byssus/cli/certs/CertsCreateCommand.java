package io.byssus.cli.certs;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.runtime.certs.CertificateTree;
import io.byssus.runtime.certs.CertificateTree.Holder;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus certs create}. */
@Command(
    name = "create",
    description = {
      "Creates a certificate authority, node certificates and an administrator's certificate.",
      "Each node's certificate, in DIR/NODE-ID, is valid for its configured hosts and loopback."
          + " DIR/admin has every permission. DIR/client has only ca.crt, for clients with a token."
          + " An existing authority is never overwritten."
    })
final class CertsCreateCommand extends Subcommand {

  @Parameters(
      paramLabel = "FILE",
      arity = "0..*",
      description = "The nodes' configuration files. " + NodeFiles.HELP)
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      defaultValue = "byssus",
      description =
          "The trust domain in the certificates' names, spiffe://NAME/ROLE/HOLDER. Default:"
              + " ${DEFAULT-VALUE}")
  private String cluster;

  @Mixin private TreeOption directory;
  @Mixin private NodeFiles nodeFiles;
  @Mixin private ValidityOption validity;

  @Override
  public Integer call() throws IOException {
    Duration validFor = validity.get();
    List<NodeFiles.Node> nodes = nodeFiles.read(files);
    CertificateTree tree = directory.tree();
    try {
      tree.create(cluster);
    } catch (FileAlreadyExistsException e) {
      streams.report(e.getMessage());
      return ExitCodes.CONFLICT;
    }
    List<Holder> issued = new ArrayList<>();
    for (NodeFiles.Node node : nodes) {
      issued.add(tree.issue(node.role(), node.id(), node.hosts(), validFor));
    }
    issued.add(tree.issue(CertificateRole.ADMIN, CertificateTree.ADMIN, List.of(), validFor));
    TreeOption.print(streams, issued);
    streams.out().println();
    streams
        .out()
        .println(
            files.isEmpty()
                ? "Create a Secret from each role's folder; see docs/operations/kubernetes.md."
                : "Copy each node's folder to that node only, and start it with --security"
                    + " FOLDER.");
    streams
        .out()
        .println("Clients with a token need only " + tree.folder(CertificateTree.CLIENT) + ".");
    streams
        .out()
        .println(
            "The authority's key is "
                + tree.authorityKey()
                + ". It grants full access: back it up, and never copy it to a node.");
    return ExitCodes.OK;
  }
}
