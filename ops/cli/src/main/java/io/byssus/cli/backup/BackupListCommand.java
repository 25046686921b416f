package io.byssus.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.ByteCount;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.internal.admin.BackupCodec;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code byssus backup list}: the backups of a cluster, or of all clusters in a store. */
@Command(
    name = "list",
    description = {
      "Lists the backups, the oldest first.",
      "SIZE is what a restore downloads. NEW is the data that was uploaded for the backup; it"
          + " shares the rest with earlier backups. The newest backup is kept after it expires."
          + " With --store, lists the backups of all clusters in the store, with the URLs for"
          + " 'byssus admin init --from-backup'."
    },
    footer = {
      "",
      "Examples:",
      "  byssus backup list",
      "  byssus backup list --store s3://backups/shop"
    })
final class BackupListCommand extends ClientCommand {

  @Mixin private Output output;
  @Mixin private StoreOption store;

  @Override
  public Integer call() throws Exception {
    Optional<StoreConfig> direct = store.config();
    if (direct.isPresent()) {
      try (ObjectStore opened = direct.get().open()) {
        return list(opened, store.url());
      }
    }
    return super.call();
  }

  @Override
  protected int run(ByssusClient client) {
    print(client.backups().list(), false, "no backups");
    return ExitCodes.OK;
  }

  /** A damaged file is reported, and does not hide the other backups. */
  private int list(ObjectStore opened, BackupUrl url) throws IOException {
    List<BackupDescription> found = new ArrayList<>();
    List<String> damaged = new ArrayList<>();
    List<BackupStore> clusters =
        url.clusterId().isPresent()
            ? List.of(new BackupStore(opened, url.clusterId().get()))
            : BackupStore.ofAllClusters(opened);
    for (BackupStore backups : clusters) {
      for (long number : backups.numbers()) {
        try {
          if (url.number().orElse(number) == number) {
            // The file's existence proves that the backup is stored.
            var backup = backups.read(number).getBackup().toBuilder().setStored(true).build();
            found.add(BackupCodec.backup(backups.describe(backup)));
          }
        } catch (DamagedObjectException e) {
          // A missing file has expired since the listing.
          if (e.isCorrupt()) {
            damaged.add(e.getMessage());
          }
        }
      }
    }
    found.sort(Comparator.comparing(BackupDescription::started));
    print(found, true, "no backups in " + opened.url());
    if (!damaged.isEmpty()) {
      throw new IOException("not every backup is listed: " + String.join("; ", damaged));
    }
    return ExitCodes.OK;
  }

  private void print(List<BackupDescription> backups, boolean withUrls, String ifEmpty) {
    Table table =
        new Table(">NUMBER", "KIND", "STARTED", "EXPIRES", ">SIZE", ">NEW", withUrls ? "URL" : "");
    for (BackupDescription backup : backups) {
      boolean complete = backup.completed().isPresent();
      table.row(
          backup.number(),
          backup.scheduled() ? "scheduled" : "manual",
          seconds(backup.started()),
          backup.expires().map(BackupListCommand::seconds).orElse("(in progress)"),
          complete ? ByteCount.show(backup.bytes()) : "",
          complete ? ByteCount.show(backup.newDataBytes()) : "",
          withUrls ? backup.url() : "");
    }
    output.print(streams, backups, BackupListCommand::json, table, ifEmpty);
  }

  private static String seconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static ObjectNode json(BackupDescription backup) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("number", backup.number());
    object.put("url", backup.url());
    object.put("scheduled", backup.scheduled());
    object.put("started", backup.started().toString());
    backup.completed().ifPresent(time -> object.put("completed", time.toString()));
    backup.expires().ifPresent(time -> object.put("expires", time.toString()));
    object.put("bytes", backup.bytes());
    object.put("new_data_bytes", backup.newDataBytes());
    return object;
  }
}
