package io.byssus.cli.certs;

import io.byssus.cli.core.Streams;
import io.byssus.cli.text.Table;
import io.byssus.runtime.certs.CertificateTree;
import io.byssus.runtime.certs.CertificateTree.Holder;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The certificate directory that a command works on. */
final class TreeOption {
  @Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = "tls",
      description =
          "The directory with the certificate authority and certificate folders. Default:"
              + " ${DEFAULT-VALUE}")
  private Path root;

  CertificateTree tree() {
    return new CertificateTree(root);
  }

  static void print(Streams streams, List<Holder> holders) {
    Table table = new Table("FOLDER", "ROLE", "EXPIRES", "SERIAL", "HOSTS");
    for (Holder holder : holders) {
      table.row(
          holder.folder(),
          holder.name().role().text(),
          holder.certificate().getNotAfter().toInstant(),
          holder.certificate().getSerialNumber().toString(16),
          holder.hosts().isEmpty() ? "-" : String.join(",", holder.hosts()));
    }
    table.lines().forEach(streams.out()::println);
  }
}
