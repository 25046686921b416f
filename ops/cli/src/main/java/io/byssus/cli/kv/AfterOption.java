package io.byssus.cli.kv;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.ReadOptions;
import io.byssus.client.SignalsClient;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The database commits that a read must include. */
public final class AfterOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--after",
      paramLabel = "COMMIT",
      description =
          "Wait until the results include this database commit, then read linearizably. COMMIT is"
              + " 'now' or SOURCE=POSITION, where POSITION is an LSN, a GTID set, FILE:OFFSET or"
              + " 'now'. Repeat for several sources.")
  private List<String> commits = new ArrayList<>();

  /** Runs a read, after the wait if the option is set. The read may run more than once. */
  public <T> T read(
      ByssusClient client, String namespace, ReadOptions options, Function<ReadOptions, T> read) {
    if (commits.isEmpty()) {
      return read.apply(options);
    }
    ReadOptions linearizable = options.withConsistency(Consistency.LINEARIZABLE);
    return client.readAfter(
        namespace,
        parse(),
        awaited ->
            read.apply(
                linearizable
                    .withNamespaceId(awaited.namespaceId())
                    .withDeadline(awaited.deadline().orElseThrow())));
  }

  /** Opens a cursor and reads its first page, which determines the generation that it scans. */
  public <T extends Iterator<?>> T scan(
      ByssusClient client, String namespace, ReadOptions options, Function<ReadOptions, T> open) {
    return read(
        client,
        namespace,
        options,
        reads -> {
          T cursor = open.apply(reads);
          var unused = cursor.hasNext();
          return cursor;
        });
  }

  /** The client whose reads of signals wait if the option is set. */
  public SignalsClient signals(ByssusClient client) {
    return commits().map(client.signals()::after).orElse(client.signals());
  }

  /** The commits; empty if the option is not set. */
  public Optional<After> commits() {
    return commits.isEmpty() ? Optional.empty() : Optional.of(parse());
  }

  private After parse() {
    if (commits.stream().allMatch("now"::equalsIgnoreCase)) {
      return After.now();
    }
    Map<String, String> positions = new LinkedHashMap<>();
    for (String commit : commits) {
      String[] parts = commit.split("=", 2);
      if (parts.length < 2 || positions.put(parts[0], parts[1]) != null) {
        throw new ParameterException(
            command.commandLine(),
            "--after must be either 'now', or SOURCE=POSITION once for each change source, got '%s'"
                .formatted(commit));
      }
    }
    return After.positions(positions);
  }
}
