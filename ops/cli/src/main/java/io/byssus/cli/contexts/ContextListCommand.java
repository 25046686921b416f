package io.byssus.cli.contexts;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ContextFile;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.text.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus context list}. */
@Command(name = "list", description = "Lists the contexts, and marks the current one.")
final class ContextListCommand extends Subcommand {

  @Mixin private Output output;

  @Override
  public Integer call() {
    ContextFile.Content content = ContextFile.ofUser().read();
    Table table = new Table("CURRENT", "NAME", "ENDPOINTS", "TLS", "TOKEN FILE");
    List<ObjectNode> rows = new ArrayList<>();
    content
        .contexts()
        .forEach(
            (name, context) -> {
              boolean current = content.current().equals(Optional.of(name));
              Optional<String> tokenFile = context.tokenFile().map(Path::toString);
              table.row(
                  current ? "*" : "",
                  name,
                  String.join(",", context.addresses()),
                  context.tls().orElse("-"),
                  tokenFile.orElse("-"));
              ObjectNode row = JsonNodeFactory.instance.objectNode();
              row.put("name", name).put("current", current);
              context.addresses().forEach(row.putArray("endpoints")::add);
              rows.add(
                  row.put("tls", context.tls().orElse(null))
                      .put("token_file", tokenFile.orElse(null)));
            });
    output.print(
        streams, rows, row -> row, table, "no contexts; add one with 'byssus context add'");
    return ExitCodes.OK;
  }
}
