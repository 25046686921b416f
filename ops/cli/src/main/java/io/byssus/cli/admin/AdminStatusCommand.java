package io.byssus.cli.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.client.ByssusClient;
import io.byssus.client.status.HealthReport;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus status}: is the cluster well, and if not, what is to be done? */
@Command(
    name = "status",
    description = {
      "Checks the cluster's health, and lists problems and their remedies, most severe first.",
      "Exit code 1 if requests are being refused, or would be after one more failure. The code is"
          + " also 1 if a definition is stopped, failing or withholding (not capturing) a table, or"
          + " if backups or log trimming need an operator. The output includes the last backup and"
          + " the size of the log."
    },
    footer = {"", "Example:", "  byssus status"})
public final class AdminStatusCommand extends ClientCommand {

  @Mixin private Output output;

  @Override
  protected int run(ByssusClient client) {
    HealthReport health = client.status().health();
    List<HealthReport.Finding> findings = health.findings();
    boolean well = health.healthy();
    if (output.json()) {
      Output.printAll(streams, findings, AdminStatusCommand::json);
    } else {
      streams.out().println(well ? "the cluster is healthy" : "the cluster is not healthy");
      for (HealthReport.Finding finding : findings) {
        streams.out().println(name(finding) + ": " + finding.problem());
        streams.out().println("  " + finding.remedy());
      }
      health.backups().map(BackupFacts::of).orElse(List.of()).forEach(streams.out()::println);
    }
    return well ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private static String name(HealthReport.Finding finding) {
    return finding.severity().name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode json(HealthReport.Finding finding) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("weight", name(finding));
    object.put("what", finding.problem());
    object.put("next", finding.remedy());
    return object;
  }
}
