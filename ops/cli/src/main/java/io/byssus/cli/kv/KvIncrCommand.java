package io.byssus.cli.kv;

import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.IncrementResult;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus kv incr}: adds to a number. */
@Command(
    name = "incr",
    description = {
      "Adds to the number that a record holds, and prints the sum.",
      "A missing record counts as 0. The number is a signed 64-bit integer. Not allowed if the"
          + " namespace's conflict rule is 'version'. Exit code 7 if the value is not a number, the"
          + " sum is out of range or a condition fails."
    },
    footer = {
      "",
      "Examples:",
      "  byssus kv incr counters visits",
      "  byssus kv incr counters 'stock/chair' --by -2 --if-present"
    })
final class KvIncrCommand extends Subcommand {

  @Mixin private RecordCall call;
  @Mixin private ConditionOptions condition;
  @Mixin private LifetimeOptions lifetime;
  @Mixin private Output output;

  @Option(
      names = "--by",
      paramLabel = "N",
      defaultValue = "1",
      description = "The amount to add; may be negative. Default: ${DEFAULT-VALUE}")
  private long delta;

  @Override
  public Integer call() throws IOException {
    IncrementResult result =
        call.write(
            (namespace, writes) ->
                namespace.increment(
                    call.key(),
                    delta,
                    writes.withOperation(lifetime.applied(condition.applied(writes.operation())))));
    if (output.json()) {
      Output.print(streams, RecordJson.incremented(call.key(), result));
    } else {
      result.sum().ifPresent(streams.out()::println);
    }
    return WriteAnswer.exitCode(streams, output, call.key(), result.write());
  }
}
