package io.byssus.cli.views;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.Connection;
import io.byssus.cli.core.DefinitionFiles;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.kv.KeyText;
import io.byssus.cli.kv.RecordJson;
import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.client.Key;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.StoredRecord;
import io.byssus.client.definitions.Trial;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus views try}: shows the documents of a view that is not applied. */
@Command(
    name = "try",
    description = {
      "Previews the documents of a definition, without creating anything.",
      "Reads a few rows from the running change sources. If the view already serves reads, the"
          + " output includes the differences from its current documents."
    },
    footer = {
      "",
      "Examples:",
      "  byssus views try -f orders.yaml",
      "  byssus views try -f shop.yaml --name orders 17 18"
    })
final class ViewsTryCommand extends Subcommand {
  @Mixin private DefinitionFiles files;
  @Mixin private Connection connection;
  @Mixin private Output output;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The definition to try, if the files have several.")
  private String name = "";

  @Parameters(
      paramLabel = "KEY",
      arity = "0..*",
      converter = KeyText.class,
      description = "The keys of up to 20 documents. Default: the first three documents")
  private List<Key> keys = List.of();

  @Override
  public Integer call() throws IOException {
    if (!files.given()) {
      throw usage("no definition file was given; use -f FILE");
    }
    String yaml = files.read(streams.in());
    try (ByssusClient client = connection.open()) {
      Trial trial = trial(client, yaml);
      trial.warnings().forEach(warning -> streams.err().println("warning: " + warning));
      Optional<Map<Key, StoredRecord>> served = served(client, trial);
      for (Trial.Result result : trial.results()) {
        Optional<List<String>> differences = Optional.empty();
        if (served.isPresent() && (result.json().isPresent() || result.bytes() == 0)) {
          differences = Optional.of(differences(result, served.get().get(key(result))));
        }
        print(result, differences);
      }
    }
    return ExitCodes.OK;
  }

  private Trial trial(ByssusClient client, String yaml) {
    try {
      return client.definitions().trial(yaml, name, keys);
    } catch (InvalidRequestException e) {
      throw e.problems().stream().anyMatch(each -> each.field().equals("yaml"))
          ? files.refusal(e)
          : e;
    }
  }

  private static Key key(Trial.Result result) {
    return Key.of(result.partitionKey(), result.sortKey());
  }

  /** Empty unless a view of this name serves. */
  private static Optional<Map<Key, StoredRecord>> served(ByssusClient client, Trial trial) {
    List<Key> all = trial.results().stream().map(ViewsTryCommand::key).distinct().toList();
    if (all.isEmpty() || !trial.kind().equals("View")) {
      return Optional.empty();
    }
    try {
      return Optional.of(client.views().get(trial.name(), all).records());
    } catch (NamespaceNotFoundException e) {
      return Optional.empty();
    }
  }

  private static List<String> differences(Trial.Result result, StoredRecord served)
      throws IOException {
    if (served == null) {
      return result.json().isPresent() ? List.of("+ the whole document") : List.of();
    }
    return result.json().isPresent()
        ? JsonDifferences.of(served.valueUtf8(), result.json().get())
        : List.of("- the whole document");
  }

  private void print(Trial.Result result, Optional<List<String>> differences) {
    if (output.json()) {
      ObjectNode json = RecordJson.key(key(result)).put("bytes", result.bytes());
      result.json().ifPresent(text -> json.put("value", text));
      result.omitted().ifPresent(text -> json.put("omitted", text));
      result.failures().forEach(json.putArray("failures")::add);
      differences.ifPresent(lines -> lines.forEach(json.putArray("differences")::add));
      Output.print(streams, json);
      return;
    }
    var out = streams.out();
    out.println(
        KeyText.show(key(result))
            + " "
            + result.json().orElseGet(() -> "(" + result.omitted().orElse("") + ")"));
    if (result.bytes() > 0) {
      out.println(
          String.format(Locale.ROOT, "  %,d bytes", result.bytes())
              + differences
                  .map(
                      lines ->
                          lines.isEmpty() ? ", as served" : ", differs from the served document:")
                  .orElse(""));
    }
    differences.orElse(List.of()).forEach(line -> out.println("  " + line));
    result.failures().forEach(failure -> out.println("  failed: " + failure));
  }
}
