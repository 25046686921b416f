package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.internal.v1.BackupFile;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.proto.internal.v1.StoredBackup;
import io.byssus.snapshots.BackupStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.SnapshotUpload;
import io.byssus.snapshots.StoreConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The backup commands without a cluster: {@code --store}, and usage errors. */
class BackupStoreCommandTest {
  private static final String FIRST = "f0000000-0000-0000-0000-000000000001";
  private static final String SECOND = "00000000-0000-0000-0000-000000000002";

  @TempDir Path folder;
  private final CommandRun command = new CommandRun();
  private long clockMs = 1_795_348_800_000L;

  @Test
  void theBackupsOfAllClustersAreListedWithUrlsThatTheOtherCommandsAccept() throws IOException {
    Files.createDirectories(root());
    run(0, root(), "list");
    assertTrue(command.errors().startsWith("no backups in file:"), command.errors());
    backUp(FIRST, 1);
    backUp(FIRST, 2);
    backUp(SECOND, 1);

    run(0, root(), "list");
    List<String> urls =
        command.text().lines().skip(1).map(line -> line.replaceFirst(".* ", "")).toList();
    assertEquals(
        List.of(FIRST + "/backups/1", FIRST + "/backups/2", SECOND + "/backups/1"),
        urls.stream().map(url -> url.replaceFirst(".*/back%20ups/", "")).toList());
    run(0, root().resolve(SECOND), "list", "--json");
    assertEquals(List.of(urls.get(2)), command.json().findValuesAsText("url"));

    run(0, urls.get(0), "verify");
    assertTrue(command.text().startsWith("backup 1 is intact"), command.text());
    run(0, root().resolve(FIRST), "verify");
    assertTrue(command.text().startsWith("backup 2 is intact"), command.text());
    run(2, root(), "verify");
    assertTrue(command.errors().contains("holds backups of 2 clusters"), command.errors());
    run(2, urls.get(0), "verify", "2");
    run(3, root().resolve(FIRST), "verify", "9");
  }

  @Test
  void aDeepCheckFindsChangedBytesAndAnyCheckAMissingObject() throws IOException {
    Path object = backUp(FIRST, 1);
    Files.writeString(object, "DATA");
    run(0, root(), "verify");
    run(1, root(), "verify", "--deep");
    assertTrue(command.errors().contains("000001.sst is damaged"), command.errors());

    Files.delete(object);
    run(1, root(), "verify", "--json");
    assertEquals("FAILED", command.json().get("state").asText());
    assertTrue(command.json().get("error").asText().contains("000001.sst is missing"));
    run(0, root(), "list");
    assertTrue(
        command.text().matches("(?s).*cannot be restored: .*sst is missing.*"), command.text());
    run(0, root(), "list", "--no-check");
    assertFalse(command.text().contains("PROBLEM"), command.text());
  }

  @Test
  void aDamagedBackupFileDoesNotHideTheOthers() throws IOException {
    backUp(FIRST, 1);
    backUp(FIRST, 2);
    Files.writeString(root().resolve(FIRST + "/backups/2"), "cut off");
    run(1, root(), "list", "--json");
    assertEquals(List.of("1"), command.json().findValuesAsText("number"));
    assertTrue(command.errors().contains("backups/2 is damaged"), command.errors());
  }

  @Test
  void aMissingStoreIsNamedAndNotCreated() {
    run(1, root(), "list");
    assertTrue(command.errors().contains(folder.toString()), command.errors());
    assertFalse(Files.exists(root()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "backup delete 0 | is not a backup number",
        "backup create --keep soon | is not a duration",
        "backup restore-namespace a --into b | exactly one of --at",
        "backup restore-namespace a --at 1m --backup 1 --into b | exactly one of --at",
        "backup restore-namespace a --at yesterday --into b | is not a timestamp",
        "backup list --store ftp://127.0.0.1/x | --store must be a URL",
        "backup list --store-region eu-west-1 | require --store s3://",
        "backup verify --store x --no-wait | --no-wait cannot be combined",
        "admin recover-log --prefer both | expected replica or log",
        "admin init | missing required option: '--name=NAME'",
        "admin init --from-backup x --shards 0 | --shards must be at least 1",
        "admin init --from-backup x --replace | --replace cannot be combined",
        "local --no-store --store x | --no-store cannot be combined",
        "local --log-history 0s | --log-history must be 1s to"
      })
  void wrongUsageIsExplained(String words, String reason) {
    assertEquals(2, command.execute(List.of(words.split(" "))), command::errors);
    assertTrue(command.errors().contains(reason), command.errors());
  }

  private Path root() {
    return folder.resolve("back ups");
  }

  private void run(int exit, Object store, String... words) {
    List<String> all = new ArrayList<>(List.of("backup"));
    all.addAll(List.of(words));
    all.addAll(List.of("--store", store.toString()));
    assertEquals(exit, command.execute(all), command::errors);
  }

  /** Stores a backup of one shard with one data file, and returns that file's object. */
  private Path backUp(String cluster, long number) throws IOException {
    Path file = Files.writeString(folder.resolve("000001.sst"), "data");
    String url = Files.createDirectories(root()).toUri().toString();
    try (ObjectStore store = StoreConfig.of(url).open()) {
      BackupStore backups = new BackupStore(store, cluster);
      SnapshotUpload upload = new SnapshotUpload(backups.shard(0), number);
      upload.add(file, SnapshotUpload.hash(file, Progress.NONE), true);
      ShardSnapshot snapshot = upload.finish().build();
      StoredBackup.Builder backup =
          StoredBackup.newBuilder()
              .setNumber(number)
              .setStartedMs(clockMs++)
              .setCompletedMs(clockMs++)
              .addSnapshots(snapshot);
      backups.write(BackupFile.newBuilder().setBackup(backup).build());
      return root().resolve(cluster + "/shards/0/" + snapshot.getFolder() + "/000001.sst");
    }
  }
}
