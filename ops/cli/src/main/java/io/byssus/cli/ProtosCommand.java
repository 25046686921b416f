package io.byssus.cli;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Subcommand;
import io.byssus.proto.kv.v1.KvProto;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code byssus protos}: writes the public {@code .proto} files. */
@Command(
    name = "protos",
    description = {
      "Writes the .proto files of the public API, from which you can generate clients.",
      "Needs no cluster. Overwrites files of the same names."
    },
    footer = {"", "Examples:", "  byssus protos protos"})
final class ProtosCommand extends Subcommand {
  @Parameters(paramLabel = "FOLDER", description = "The output directory; created if missing.")
  private Path folder;

  @Override
  public Integer call() throws IOException, URISyntaxException {
    Path source =
        Path.of(KvProto.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (Files.isDirectory(source)) {
      copy(source);
    } else {
      try (FileSystem jar = FileSystems.newFileSystem(source)) {
        copy(jar.getPath("/"));
      }
    }
    return ExitCodes.OK;
  }

  private void copy(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root.resolve("byssus"))) {
      List<Path> files = all.filter(Files::isRegularFile).toList();
      for (Path file : files) {
        Path target = folder.resolve(root.relativize(file).toString());
        Files.createDirectories(target.getParent());
        Files.write(target, Files.readAllBytes(file));
      }
      streams.out().println("wrote " + files.size() + " files to " + folder);
    }
  }
}
