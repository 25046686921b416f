package io.byssus.systemtests;

import static io.byssus.systemtests.LeastPrivilege.apply;
import static io.byssus.systemtests.LeastPrivilege.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.Key;
import io.byssus.client.MergeQueueClient;
import io.byssus.client.StoredRecord;
import io.byssus.client.backups.BackupDescription;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.demo.MergeQueueProject;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.mergequeue.history.EventText;
import io.byssus.mergequeue.history.QueueHistory;
import io.byssus.ports.FreePorts;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Each family works in mode {@code enforce} with the permissions that the manual lists. */
@Tag("slow")
@ResourceLock("change source local.shop")
final class SecureFamiliesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Key KEY = Key.of("1");

  @TempDir private static Path folder;
  private static SecureLocalCluster cluster;
  private static EmbeddedMariaDb database;

  @BeforeAll
  static void start() throws Exception {
    cluster = SecureLocalCluster.start(folder);
    database = EmbeddedMariaDb.start(folder.resolve("mariadb"));
    Files.writeString(folder.resolve("data/secrets/db"), EmbeddedMariaDb.CAPTURE_PASSWORD);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
    if (database != null) {
      database.close();
    }
  }

  /** Creates a database with one order, and captures it. */
  private static void capture(LeastPrivilege user, String name) {
    database.execute(
        "CREATE DATABASE " + name,
        "CREATE TABLE " + name + ".orders (id INT PRIMARY KEY, note TEXT)",
        "INSERT INTO " + name + ".orders VALUES (1, 'first')");
    String address = "127.0.0.1:" + database.port();
    user.needs(
        apply(
            "ChangeSource",
            name,
            "mariadb: {address: '%s', user: %s, passwordFile: db}, tables: [%s.*], partitions: 1"
                .formatted(address, EmbeddedMariaDb.CAPTURE_USER, name)),
        "manage ChangeSource/" + name,
        "read secret/db@" + address);
  }

  private static void reads(LeastPrivilege user, String namespace, String value) {
    Consumer<ByssusClient> read =
        client ->
            assertEquals(
                Optional.of(value),
                client.namespace(namespace).get(KEY).map(StoredRecord::valueUtf8));
    await(() -> read.accept(cluster.admin()));
    user.needs(read, "read namespace/" + namespace);
  }

  private static void succeeds(ByssusClient client, OperationDescription operation) {
    OperationDescription ended = client.operations().await(operation.id(), progress -> {});
    assertEquals(OperationState.SUCCEEDED, ended.state(), ended::toString);
  }

  private static void deletes(LeastPrivilege user, String kind, String name) {
    user.needs(client -> client.definitions().delete(kind, name), "manage " + kind + "/" + name);
    await(() -> assertEquals(List.of(), user.client().definitions().list()));
  }

  @Test
  void keyValueAndTheRestoreOfANamespace() {
    try (var user = new LeastPrivilege(cluster, "carts")) {
      user.needs(client -> client.admin().createNamespace("cart"), "manage namespace/cart");
      user.needs(client -> client.namespace("cart").put(KEY, "tea"), "write namespace/cart");
      reads(user, "cart", "tea");
      user.needs(client -> succeeds(client, client.backups().create()), "manage cluster");
      long backup =
          user.client().backups().list().stream()
              .mapToLong(BackupDescription::number)
              .max()
              .orElseThrow();
      user.needs(
          client -> succeeds(client, client.backups().restoreNamespace("cart", backup, "restored")),
          "manage cluster");
      reads(user, "restored", "tea");
    }
  }

  @Test
  void changeCaptureWithASinkASubscriptionAndAVerification() {
    try (var user = new LeastPrivilege(cluster, "capture")) {
      capture(user, "shop");
      user.needs(
          apply("Sink", "copy", "from: shop, namespaces: {}"),
          "manage Sink/copy",
          "read ChangeSource/shop",
          "manage namespace/copy-*");
      reads(user, "copy-orders", "{\"id\":1,\"note\":\"first\"}");
      user.needs(
          client -> {
            try (ChangeSubscription changes =
                client.changes("shop").subscribe(ChangeOptions.fromBeginning())) {
              assertFalse(changes.next().cursor().isEmpty());
            }
          },
          "read ChangeSource/shop");
      user.needs(client -> client.changes("shop").takeSnapshot(), "manage ChangeSource/shop");
      user.needs(
          apply("Verification", "daily", "sink: copy"),
          "manage Verification/daily",
          "manage Sink/copy");
      await(
          () ->
              assertTrue(
                  cluster.admin().operations().list().stream()
                      .anyMatch(
                          each ->
                              each.definitionName().equals("copy")
                                  && each.state() == OperationState.SUCCEEDED),
                  () -> user.client().definitions().get("Verification", "daily").toString()));
      deletes(user, "Verification", "daily");
      deletes(user, "Sink", "copy");
      deletes(user, "ChangeSource", "shop");
    }
  }

  @Test
  void aView() {
    try (var user = new LeastPrivilege(cluster, "views")) {
      capture(user, "stock");
      user.needs(
          apply(
              "View",
              "notes",
              "from: stock, table: stock.orders, document: {note: row.note}, partitions: 1"),
          "manage View/notes",
          "read ChangeSource/stock",
          "manage namespace/notes");
      reads(user, "notes", "{\"note\":\"first\"}");
      user.needs(
          client -> assertEquals(1, client.views().freshness("notes").size()),
          "read namespace/notes");
      deletes(user, "View", "notes");
    }
  }

  @Test
  void signals() {
    try (var user = new LeastPrivilege(cluster, "signals")) {
      user.needs(
          apply("Signal", "pages", "topic: clicks, partitions: 1"),
          "manage Signal/pages",
          "read topic/clicks",
          "manage namespace/pages");
      user.needs(
          apply("Segment", "active", "signal: pages, enter: 'true', lasts: 1d, partitions: 1"),
          "manage Segment/active",
          "read Signal/pages",
          "read namespace/pages",
          "manage namespace/active",
          "manage namespace/active-members");
      String event = "{\"user\": \"ada\", \"time\": \"" + Instant.now() + "\"}";
      user.needs(client -> client.signals().send("clicks", List.of(event)), "write topic/clicks");
      user.needs(
          client -> assertEquals(1, client.signals().latest("pages", "ada", 9).size()),
          "read namespace/pages");
      user.needs(
          client -> assertEquals(1, client.signals().members("active", "").members().size()),
          "read namespace/active");
      user.needs(client -> client.signals().forget(List.of("ada")), "manage cluster");
      await(() -> assertEquals(List.of(), user.client().signals().latest("pages", "ada", 9)));
      deletes(user, "Segment", "active");
    }
  }

  @Test
  void aMergeQueueWithAWorker() throws Exception {
    Program.GIT.require();
    Path served = Files.createDirectory(folder.resolve("git"));
    var project =
        MergeQueueProject.create(served.resolve("app.git"), List.of(MergeQueueProject.Kind.PLAIN));
    int port = FreePorts.nextUntilExit();
    try (var user = new LeastPrivilege(cluster, "author");
        var worker = new LeastPrivilege(cluster, "worker")) {
      Process daemon =
          new ProcessBuilder(
                  "git",
                  "daemon",
                  "--listen=127.0.0.1",
                  "--port=" + port,
                  "--export-all",
                  "--enable=receive-pack",
                  "--base-path=" + served)
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("git-daemon.log").toFile())
              .start();
      try {
        land(user, worker, "git://127.0.0.1:" + port + "/app.git", project.proposals().get(0));
      } finally {
        daemon.descendants().forEach(ProcessHandle::destroy);
        daemon.destroy();
      }
    }
  }

  private static void land(
      LeastPrivilege user,
      LeastPrivilege worker,
      String repository,
      MergeQueueProject.Proposal proposal)
      throws IOException {
    // The check fails if it inherits the worker's environment.
    String spec =
        "repository: '%s', checks: [{name: build, command: 'test -z \"$USER$LOGNAME$CI\"', paths:"
            + " [check.sh]}]";
    user.needs(
        apply("MergeQueue", "app", spec.formatted(repository)),
        "manage MergeQueue/app",
        "manage namespace/app-checks");
    NewChange change = NewChange.of(proposal.commit(), proposal.title(), proposal.author());
    user.needs(
        client -> assertEquals(1, client.mergeQueue("app").enqueue(change).number()),
        "write MergeQueue/app");
    MergeQueueClient queue = user.client().mergeQueue("app");

    try (CliProcess unpinned = worker(worker, "unpinned")) {
      unpinned.awaitOutput("needs --repository");
    }
    worker.grant("describe MergeQueue/app", "write namespace/app-checks", "read worker/app");
    try (CliProcess process = worker(worker, "pinned", "--repository", repository)) {
      process.awaitOutput("lacks the permission 'write worker/app'");
      worker.grant("describe MergeQueue/app", "read namespace/app-checks", "write worker/app");
      process.awaitOutput("lacks the permission 'write namespace/app-checks'");
      worker.grant("describe MergeQueue/app", "write namespace/app-checks", "write worker/app");
      assertEquals(ChangeState.LANDED, queue.awaitEnd(1, TIMEOUT).state());

      apply("MergeQueue", "app", spec.formatted(repository + "2")).accept(cluster.admin());
      process.awaitOutput("was started with --repository");
    }
    List<String> history = new ArrayList<>();
    QueueHistory.read(queue, 0, event -> history.add(EventText.of(event.getEvent())));
    assertTrue(
        history.stream().anyMatch(line -> line.matches("enqueued .* by token:author")),
        history::toString);
    assertTrue(
        history.stream().anyMatch(line -> line.matches("checks of .* by token:worker")),
        history::toString);
    deletes(user, "MergeQueue", "app");
  }

  private static CliProcess worker(LeastPrivilege login, String name, String... options)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "mq",
                "worker",
                "app",
                "--exit-with-stdin",
                "--data",
                folder.resolve(name).toString(),
                "--endpoint",
                cluster.cluster().endpoint(),
                "--tls",
                cluster.trust().toString(),
                "--token-file",
                login.tokenFile().toString()));
    arguments.addAll(List.of(options));
    return CliProcess.start(folder, name, arguments.toArray(String[]::new));
  }
}
