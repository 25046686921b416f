package io.byssus.cli.kv;

import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.WriteResult;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus kv delete}: removes a record. */
@Command(
    name = "delete",
    description = {
      "Removes a record.",
      "Deleting a record that does not exist is not an error. Exit code 7 if a"
          + " condition fails; nothing is deleted in that case."
    },
    footer = {
      "",
      "Examples:",
      "  byssus kv delete places 'NL/Amsterdam\\00002759794'",
      "  byssus kv delete locks printer --if-value mine"
    })
final class KvDeleteCommand extends Subcommand {

  @Mixin private RecordCall call;
  @Mixin private ConditionOptions condition;
  @Mixin private Output output;

  @Override
  public Integer call() throws IOException {
    WriteResult result =
        call.write(
            (namespace, writes) ->
                namespace.delete(
                    call.key(), writes.withOperation(condition.applied(writes.operation()))));
    return WriteAnswer.print(streams, output, call.key(), result);
  }
}
