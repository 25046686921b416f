package io.byssus.cli.views;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.views.SourceFreshness;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code byssus views freshness}: shows how far a view is behind its sources. */
@Command(
    name = "freshness",
    description =
        "Shows how far a view lags behind each change source (captured database) that it reads.",
    footer = {"", "Example:", "  byssus views freshness films"})
final class ViewsFreshnessCommand extends ClientCommand {

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "VIEW", description = "The name of the View.")
  private String view;

  @Override
  protected int run(ByssusClient client) {
    List<SourceFreshness> sources = client.views().freshness(view);
    if (output.json()) {
      sources.forEach(source -> Output.print(streams, json(source)));
      return ExitCodes.OK;
    }
    Table table =
        new Table("SOURCE", "UP TO DATE AS OF", ">RECORDS BEHIND", ">SECONDS BEHIND", "ATOMICITY");
    for (SourceFreshness source : sources) {
      table.row(
          source.source(),
          source
              .commitsAsOf()
              .or(() -> source.asOf().filter(any -> source.heldBy().isEmpty()))
              .map(Object::toString)
              .orElse("(too far behind to determine)"),
          Long.toString(source.recordsBehind()),
          source
              .staleness()
              .map(age -> String.format(Locale.ROOT, "%.1f", age.toMillis() / 1e3))
              .orElse("-"),
          atomicity(source));
    }
    table.lines().forEach(streams.out()::println);
    sources.stream()
        .map(SourceFreshness::heldBy)
        .filter(why -> !why.isEmpty())
        .distinct()
        .forEach(streams.err()::println);
    return ExitCodes.OK;
  }

  private static ObjectNode json(SourceFreshness source) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("source", source.source());
    source
        .asOf()
        .ifPresentOrElse(at -> object.put("as_of", "" + at), () -> object.putNull("as_of"));
    return object
        .put("records_behind", source.recordsBehind())
        .put("commits_as_of", source.commitsAsOf().map(Object::toString).orElse(null))
        .put("staleness_seconds", source.staleness().map(age -> age.toMillis() / 1e3).orElse(null))
        .put("held_by", source.heldBy())
        .put("atomicity", atomicity(source));
  }

  private static String atomicity(SourceFreshness source) {
    return source.transactional() ? "transaction" : "row";
  }
}
