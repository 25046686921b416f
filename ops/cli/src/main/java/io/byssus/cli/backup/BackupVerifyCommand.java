package io.byssus.cli.backup;

import io.byssus.cli.admin.ClusterOperationCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.operations.OperationJson;
import io.byssus.cli.operations.OperationProgressLine;
import io.byssus.client.ByssusClient;
import io.byssus.client.internal.admin.OperationCodec;
import io.byssus.client.operations.OperationDescription;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.runtime.ServiceLoop;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.BackupVerification;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus backup verify}: checks that a backup can be restored. */
@Command(
    name = "verify",
    description = {
      "Checks that every object of a backup is in the store and has the right size.",
      "If objects are missing or damaged, lists them and exits with code 1. The control plane"
          + " runs the check; with --store, this command runs it."
    },
    footer = {
      "",
      "Examples:",
      "  byssus backup verify",
      "  byssus backup verify 12 --deep --store s3://backups/shop"
    })
final class BackupVerifyCommand extends ClusterOperationCommand {
  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(200);

  private final Clock clock = Clock.systemUTC();

  @Mixin private StoreOption store;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NUMBER",
      converter = BackupName.Text.class,
      description =
          "The backup's number, or an earlier backup's URL. Default: the newest complete backup")
  private BackupName backup = BackupName.NEWEST;

  @Option(names = "--deep", description = "Also read every object, and check its hash.")
  private boolean deep;

  @Override
  protected OperationDescription start(ByssusClient client) {
    return backup.url().isPresent()
        ? client.backups().verifyEarlier(backup.url().get(), deep)
        : client.backups().verify(backup.number(), deep);
  }

  @Override
  public Integer call() throws Exception {
    Optional<StoreConfig> direct = store.config();
    if (direct.isEmpty()) {
      return super.call();
    }
    if (!waits()) {
      throw usage(
          "--no-wait cannot be combined with --store, because this command runs the check itself");
    }
    if (backup.url().isPresent()) {
      throw usage(
          "a backup's URL cannot be combined with --store; pass it as the value of --store");
    }
    long number = backup.number();
    BackupUrl url = store.url();
    if (number != 0 && url.number().orElse(number) != number) {
      throw usage(
          "--store names backup %d, but NUMBER is %d".formatted(url.number().getAsLong(), number));
    }
    try (ObjectStore opened = direct.get().open()) {
      BackupStore backups = url.backupsIn(opened, "--store");
      NavigableSet<Long> numbers = backups.numbers();
      long wanted = url.number().orElse(number == 0 ? numbers.last() : number);
      if (!numbers.contains(wanted)) {
        throw new ByssusException(
            ErrorCode.NOT_FOUND_IN_CLUSTER,
            "there is no backup %s; 'byssus backup list --store URL' shows the backups"
                .formatted(backups.url(wanted)));
      }
      return verify(backups, wanted);
    }
  }

  /** The JSON output has the keys of the control plane's operation, with the id 0. */
  private int verify(BackupStore backups, long wanted) throws IOException {
    Operation.Builder ended =
        Operation.newBuilder()
            .setKind("verify-backup")
            .putArguments("number", Long.toString(wanted))
            .putArguments("deep", Boolean.toString(deep))
            .setStartedMs(clock.millis());
    BackupVerification check = new BackupVerification(backups, wanted, deep);
    boolean intact = json() ? check.run(Progress.NONE) : runWithProgress(check);
    if (json()) {
      ended
          .setState(intact ? OperationState.SUCCEEDED : OperationState.FAILED)
          .setResult(intact ? check.summary() : "")
          .setError(intact ? "" : check.summary())
          .setProgress(check.progress())
          .setEndedMs(clock.millis());
      Output.print(streams, OperationJson.of(OperationCodec.operation(ended.build())));
    } else {
      (intact ? streams.out() : streams.err()).println(check.summary());
    }
    return intact ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private boolean runWithProgress(BackupVerification check) throws IOException {
    OperationProgressLine line = new OperationProgressLine(streams);
    ServiceLoop display =
        ServiceLoop.named("verify-progress")
            .initialDelay(PROGRESS_INTERVAL)
            .interval(PROGRESS_INTERVAL)
            .build(() -> line.show(OperationCodec.progress(check.progress())))
            .start();
    try {
      return check.run(Progress.NONE);
    } finally {
      display.close();
      line.end();
    }
  }
}
