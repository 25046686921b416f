package io.byssus.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.backups.BackupListing;
import io.byssus.client.internal.admin.BackupCodec;
import io.byssus.model.ByteCount;
import io.byssus.proto.admin.v1.Backup;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.BackupSurvey;
import io.byssus.snapshots.BackupUrl;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus backup list}: the backups of a cluster, or of all clusters in a store. */
@Command(
    name = "list",
    description = {
      "Lists the backups, the oldest first.",
      "SIZE is what a restore downloads. NEW is the data uploaded for the backup; the rest is"
          + " shared with older backups. The newest backup is kept even after it expires. A"
          + " restored cluster also lists the original cluster's backups ('earlier backups'), with"
          + " their URLs. PROBLEM names an object that prevents a backup's restore. With --store,"
          + " lists the backups of all clusters in the store, with the URLs for 'byssus admin init"
          + " --from-backup'."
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

  @Option(
      names = "--no-check",
      description =
          "With --store, skip the check of stored objects, saving one request per backup and"
              + " shard.")
  private boolean noCheck;

  @Option(
      names = "--earlier",
      description =
          "List only the original cluster's backups. Without this option, --json omits them.")
  private boolean onlyEarlier;

  @Override
  public Integer call() throws Exception {
    Optional<StoreConfig> direct = store.config();
    if (direct.isPresent()) {
      if (onlyEarlier) {
        throw usage("--earlier cannot be combined with --store, which lists all clusters' backups");
      }
      try (ObjectStore opened = direct.get().open()) {
        return list(opened, store.url());
      }
    }
    return super.call();
  }

  @Override
  protected int run(ByssusClient client) {
    BackupListing all = client.backups().listAll();
    // Scripts take every element of the plain JSON list for one of the cluster's own backups.
    print(
        onlyEarlier || !output.json() ? all.earlier() : List.of(),
        onlyEarlier ? List.of() : all.own(),
        false,
        "no backups");
    all.problems().forEach(problem -> streams.err().println("note: " + problem));
    return ExitCodes.OK;
  }

  /** A damaged file is reported, and does not hide the other backups. */
  private int list(ObjectStore opened, BackupUrl url) throws IOException, InterruptedException {
    List<BackupDescription> found = new ArrayList<>();
    List<String> damaged = new ArrayList<>();
    List<BackupStore> clusters =
        url.clusterId().isPresent()
            ? List.of(new BackupStore(opened, url.clusterId().get()))
            : BackupStore.ofAllClusters(opened);
    for (BackupStore backups : clusters) {
      Set<Long> numbers = backups.numbers();
      numbers.removeIf(number -> url.number().orElse(number) != number);
      BackupSurvey survey = BackupSurvey.read(backups, numbers);
      damaged.addAll(survey.damagedFiles());
      check(survey, backups).forEach(backup -> found.add(BackupCodec.backup(backup)));
    }
    found.sort(Comparator.comparing(BackupDescription::started));
    print(List.of(), found, true, "no backups in " + opened.url());
    if (!damaged.isEmpty()) {
      throw new IOException("not every backup is listed: " + String.join("; ", damaged));
    }
    return ExitCodes.OK;
  }

  /** Credentials that can read only the backups' files still suffice for a list. */
  private List<Backup> check(BackupSurvey survey, BackupStore backups) throws InterruptedException {
    try {
      return noCheck ? survey.describe(backups) : survey.check(backups);
    } catch (IOException e) {
      streams.err().println("note: the backups' objects are not checked: " + e.getMessage());
      return survey.describe(backups);
    }
  }

  private void print(
      List<BackupDescription> earlier,
      List<BackupDescription> own,
      boolean withUrls,
      String ifEmpty) {
    List<BackupDescription> backups = Stream.concat(earlier.stream(), own.stream()).toList();
    boolean withProblems = backups.stream().anyMatch(backup -> backup.problem().isPresent());
    Table table =
        new Table(
            ">NUMBER",
            "KIND",
            "STARTED",
            "EXPIRES",
            ">SIZE",
            ">NEW",
            withUrls || !earlier.isEmpty() ? "URL" : "",
            withProblems ? "PROBLEM" : "");
    for (BackupDescription backup : backups) {
      boolean complete = backup.completed().isPresent();
      boolean isEarlier = earlier.contains(backup);
      // An earlier backup's number would name another backup in the other commands.
      table.row(
          isEarlier ? "-" : backup.number(),
          isEarlier ? "earlier" : backup.scheduled() ? "scheduled" : "manual",
          seconds(backup.started()),
          isEarlier
              ? "-"
              : backup.expires().map(BackupListCommand::seconds).orElse("(in progress)"),
          complete ? ByteCount.show(backup.bytes()) : "",
          complete ? ByteCount.show(backup.newDataBytes()) : "",
          withUrls || isEarlier ? backup.url() : "",
          backup.problem().map(problem -> "cannot be restored: " + problem).orElse(""));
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
    backup.problem().ifPresent(problem -> object.put("problem", problem));
    return object;
  }
}
