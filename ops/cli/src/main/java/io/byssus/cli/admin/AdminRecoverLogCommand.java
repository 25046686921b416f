package io.byssus.cli.admin;

import io.byssus.client.ByssusClient;
import io.byssus.client.backups.RecoveryPreference;
import io.byssus.client.operations.OperationDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code byssus admin recover-log}: replaces a log that has lost records. */
@Command(
    name = "recover-log",
    description = {
      "Replaces a log that is lost, or has lost records, with a new one.",
      "Requires an object store. Each shard continues from its most advanced replica, or else from"
          + " its newest snapshot. Writes fail until the new log is ready. Afterwards session"
          + " tokens are invalid, and definitions are frozen (not updated) until 'byssus admin"
          + " rebuild-definitions'. Ctrl-C stops waiting but does not cancel the recovery."
    },
    footer = {
      "",
      "Examples:",
      "  byssus admin recover-log",
      "  byssus admin recover-log --log-is-gone"
    })
final class AdminRecoverLogCommand extends ClusterOperationCommand {

  @Option(
      names = "--prefer",
      paramLabel = "replica|log",
      converter = PreferenceText.class,
      description =
          "Which writes to keep if the log lost records and then received new writes. 'replica'"
              + " discards the new writes; 'log' discards the lost ones. Default: fail, and print"
              + " how many writes each would discard")
  private RecoveryPreference prefer = RecoveryPreference.NONE;

  @Option(
      names = "--log-is-gone",
      description =
          "Confirm that the old log accepts no writes. Required if the cluster now uses another"
              + " Kafka cluster, because Byssus then cannot block writes to the old log.")
  private boolean logIsGone;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return client.backups().recoverLog(prefer, logIsGone);
  }

  static final class PreferenceText implements ITypeConverter<RecoveryPreference> {
    @Override
    public RecoveryPreference convert(String text) {
      return switch (text) {
        case "replica" -> RecoveryPreference.REPLICA;
        case "log" -> RecoveryPreference.LOG;
        default -> throw new TypeConversionException("expected replica or log, got '" + text + "'");
      };
    }
  }
}
