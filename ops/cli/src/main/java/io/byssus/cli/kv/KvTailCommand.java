package io.byssus.cli.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.BytesJson;
import io.byssus.client.ByssusClient;
import io.byssus.client.RecordChange;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus kv tail}: prints changes as they happen. */
@Command(
    name = "tail",
    description = {
      "Prints the changes of a namespace as they happen, until Ctrl-C.",
      "The namespace must have --change-retention set. If the connection to the dispatcher breaks,"
          + " changes made during the outage are skipped."
    },
    footer = {
      "",
      "Examples:",
      "  byssus kv tail carts",
      "  byssus kv tail carts --prefix user-17 --limit 1"
    })
final class KvTailCommand extends ClientCommand {
  private long printed;

  @Mixin private Output output;

  @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace's name.")
  private String namespace;

  @Option(
      names = "--prefix",
      paramLabel = "BYTES",
      converter = BytesText.class,
      description = "Only partition keys with this prefix.")
  private ByteString prefix = ByteString.EMPTY;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Stop after this many changes. Default: no limit")
  private long limit = Long.MAX_VALUE;

  @Override
  protected int run(ByssusClient client) {
    client.namespace(namespace).changes().tail(prefix.toByteArray(), this::print);
    return ExitCodes.OK;
  }

  private boolean print(List<RecordChange> changes) {
    if (changes.isEmpty()) {
      streams.err().println("showing the changes of " + namespace + " from now on");
    }
    for (RecordChange change : changes) {
      if (printed++ < limit) {
        print(change);
      }
    }
    // Ends the command if its output is a closed pipe.
    return printed < limit && !streams.out().checkError();
  }

  private void print(RecordChange change) {
    String kind = change.kind().name().toLowerCase(Locale.ROOT);
    boolean put = change.kind() == RecordChange.Kind.PUT;
    if (output.json()) {
      ObjectNode object = RecordJson.key(change.key()).put("change", kind);
      if (put) {
        BytesJson.put(object, "value", change.value());
      }
      object.put("version", Long.toUnsignedString(change.version()));
      Output.print(streams, object.put("at", change.time().toString()));
    } else {
      String value = put ? " " + BytesText.show(change.value()) : "";
      streams.out().println(change.time() + " " + kind + " " + KeyText.show(change.key()) + value);
    }
  }
}
