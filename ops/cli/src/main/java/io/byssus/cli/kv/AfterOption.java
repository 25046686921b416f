package io.byssus.cli.kv;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.Streams;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.IndexQuery;
import io.byssus.client.ReadOptions;
import io.byssus.client.ResultCondition;
import io.byssus.client.ResultReport;
import io.byssus.client.SignalsClient;
import java.time.Duration;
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

/** How current the results of a read must be, and the condition that they had. */
public final class AfterOption implements Subcommand.Epilogue {
  private final ResultReport report = new ResultReport();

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

  @Option(
      names = "--max-age",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "Fail with exit code 4 if a definition's results are older than this, such as 30s, or if"
              + " their age is unknown.")
  private Duration maxAge;

  /** Runs a read, after the wait if the option is set. The read may run more than once. */
  public <T> T read(
      ByssusClient client, String namespace, ReadOptions given, Function<ReadOptions, T> read) {
    ReadOptions options =
        maxAge().map(given::withMaxResultAge).orElse(given).withResultReport(report);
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
    SignalsClient awaiting = commits().map(client.signals()::after).orElse(client.signals());
    return maxAge().map(awaiting::maxResultAge).orElse(awaiting).reportTo(report);
  }

  /** The query with the maximum age, and with this command's report. */
  public IndexQuery applied(IndexQuery query) {
    return maxAge().map(query::maxResultAge).orElse(query).reportTo(report);
  }

  /** The maximum age; empty if the option is not set. */
  public Optional<Duration> maxAge() {
    if (maxAge != null && !maxAge.isPositive()) {
      throw new ParameterException(command.commandLine(), "--max-age must be more than 0");
    }
    return Optional.ofNullable(maxAge);
  }

  /** Adds the age and the condition of the reads so far to an object of the output. */
  public ObjectNode marked(ObjectNode json) {
    return RecordJson.mark(json, report.age(), report.condition());
  }

  @Override
  public void print(Streams streams) {
    Optional<ResultCondition> condition = report.condition();
    if (condition.isEmpty()) {
      return;
    }
    streams.out().flush();
    if (command.commandLine().getParseResult().hasMatchedOption("--json")) {
      streams.err().println(marked(JsonNodeFactory.instance.objectNode()));
    } else {
      String age = report.age().map(known -> known.toSeconds() + " s old").orElse("of unknown age");
      streams.err().println("warning: the result is " + age + ": " + condition.get());
    }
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
