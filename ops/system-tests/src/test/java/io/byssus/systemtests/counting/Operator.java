package io.byssus.systemtests.counting;

import static io.byssus.systemtests.counting.Definitions.SINK;
import static io.byssus.systemtests.counting.Definitions.SOURCE;
import static org.awaitility.Awaitility.await;

import io.byssus.ports.FreePorts;
import io.byssus.runtime.Await;
import io.byssus.systemtests.counting.Definitions.Capture;
import io.byssus.systemtests.counting.Definitions.Hook;
import io.byssus.systemtests.counting.Definitions.Login;
import io.byssus.testkit.proxy.FaultProxy;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;

/** Performs the actions on one pipeline. Capture reaches the database through a proxy. */
final class Operator implements AutoCloseable {
  private final Site site;
  private final String name;
  private final Database database;
  private final Definitions definitions;
  private final Application application;
  private final Consumers consumers;
  private final RandomGenerator random;
  private final FreePorts ports = new FreePorts();
  private FaultProxy address;
  private String user;
  private String passwordFile;
  private int names;
  private Capture capture;
  private Hook hook;
  private Optional<Kept<Capture>> keptSource = Optional.empty();
  private Optional<Kept<Hook>> keptHook = Optional.empty();

  /** A generation to which the operator can roll back. */
  private record Kept<T>(int generation, T settings) {}

  Operator(
      Site site,
      String name,
      Database database,
      Definitions definitions,
      Application application,
      Consumers consumers,
      RandomGenerator random) {
    this.site = site;
    this.name = name;
    this.database = database;
    this.definitions = definitions;
    this.application = application;
    this.consumers = consumers;
    this.random = random;
  }

  /** Returns when the action has ended and changes flow again. */
  void perform(Action action) throws Exception {
    application.during(action);
    switch (action) {
      case SUBSCRIBE -> subscribe();
      case SNAPSHOT_SOURCE -> snapshot(() -> site.client().changes(name).takeSnapshot());
      case SNAPSHOT_TABLE ->
          snapshot(() -> site.client().changes(name).takeSnapshot(definitions.table()));
      case NEW_LOGIN -> {
        String old = user;
        createLogin();
        applySource();
        revoke(old);
      }
      case NEW_LOGIN_WHILE_DOWN -> {
        replaceRevokedLogin();
        applySource();
      }
      case NEW_PASSWORD -> {
        database.setPassword(user, newPassword());
        applySource();
      }
      case NEW_PASSWORD_WHILE_DOWN -> {
        database.setPassword(user, newPassword());
        resetConnections();
        letChangesPass();
        applySource();
      }
      case NEW_ADDRESS -> {
        try (FaultProxy old = address) {
          address = site.forward(ports.next(), database.port());
          applySource();
        }
      }
      case NEW_ADDRESS_WHILE_DOWN -> {
        address.close();
        address = site.forward(ports.next(), database.port());
        letChangesPass();
        applySource();
      }
      case EDIT_SOURCE -> editSource(false);
      case EDIT_COLUMNS -> editSource(true);
      case EDIT_SOURCE_DURING_OUTAGE -> {
        consumers.receiver.failWith(503);
        consumers.disconnectSubscribers();
        editSource(false);
        letChangesPass();
        consumers.receiver.recover();
        consumers.reconnectSubscribers();
      }
      case EDIT_SOURCE_WHILE_DOWN -> {
        address.cut();
        letChangesPass();
        changeCapture(false);
        definitions.apply(login(), capture);
        address.heal();
        definitions.awaitServing();
      }
      case EDIT_COLUMNS_AND_LOGIN_WHILE_DOWN -> {
        // Earlier changes are captured first, because no warning may replace them.
        consumers.awaitFlow(application);
        replaceRevokedLogin();
        editSource(true);
      }
      case EDIT_WEBHOOK -> editHook();
      case ROLL_BACK_SOURCE -> rollBackSource();
      case ROLL_BACK_WEBHOOK -> rollBackHook();
      case SWITCH_PRIMARY -> switchPrimary();
      case LOSE_LOG -> {
        consumers.awaitFlow(application);
        address.cut();
        letChangesPass();
        database.loseLog();
        snapshot(address::heal);
      }
      case DISCONNECT_SUBSCRIBERS -> {
        consumers.disconnectSubscribers();
        letChangesPass();
        consumers.reconnectSubscribers();
      }
      case RECEIVER_400 -> failReceiver(400);
      case RECEIVER_401 -> failReceiver(401);
      case RECEIVER_422 -> failReceiver(422);
      case RECEIVER_429 -> failReceiver(429);
      case RECEIVER_500 -> failReceiver(500);
      case RECEIVER_503 -> failReceiver(503);
      case RECEIVER_REFUSES_CONNECTIONS -> {
        consumers.receiver.refuseConnections();
        endOutage();
      }
    }
    // Consumers follow a switch of generations a few seconds later.
    letChangesPass();
    consumers.awaitFlow(application);
  }

  private void subscribe() throws Exception {
    address = site.forward(ports.next(), database.port());
    createLogin();
    // The rate makes each snapshot last for a second or two.
    capture = new Capture(random.nextInt(1, 3), random.nextInt(50, 100), true);
    hook = new Hook(consumers.receiver.url() + "/", 16);
    definitions.apply(login(), capture);
    definitions.apply(hook);
    definitions.awaitServing();
    site.lake().load(name);
    consumers.subscriber.connect();
    consumers.events.start();
    until("the event stream begins", consumers.events::hasBegun);
    consumers.events.disconnect();
    application.start();
    until("the subscriber has a change", () -> consumers.inbox(Consumer.SUBSCRIBER).hasPassed(0));
    consumers.events.reconnect();
  }

  private void snapshot(Runnable cause) {
    int before = consumers.subscriber.snapshotEnds();
    cause.run();
    until("the snapshot ends", () -> consumers.subscriber.snapshotEnds() > before);
  }

  private void createLogin() throws IOException, SQLException {
    Optional<String> predecessor = Optional.ofNullable(user);
    user = name + "_" + ++names;
    database.createLogin(user, newPassword(), predecessor);
  }

  /** Writes a password to a new file, and returns it. */
  private String newPassword() throws IOException {
    passwordFile = name + "-" + ++names;
    String password = "password-of-" + passwordFile + "-end";
    site.writeSecret(passwordFile, password);
    return password;
  }

  private void replaceRevokedLogin() throws Exception {
    revoke(user);
    letChangesPass();
    createLogin();
  }

  private void revoke(String login) throws SQLException {
    database.revokeLogin(login);
    resetConnections();
  }

  private void resetConnections() {
    address.cut();
    address.heal();
  }

  private Login login() {
    return new Login(address.port(), user, passwordFile);
  }

  private void applySource() {
    int serving = definitions.serving(SINK);
    definitions.apply(login(), capture);
    definitions.awaitServing();
    if (definitions.serving(SINK) != serving) {
      keptHook = Optional.empty();
    }
  }

  private void editSource(boolean columns) {
    changeCapture(columns);
    applySource();
  }

  private void changeCapture(boolean columns) {
    keptSource = Optional.of(new Kept<>(definitions.serving(SOURCE), capture));
    keptHook = Optional.empty();
    capture =
        new Capture(
            capture.partitions(),
            capture.snapshotRowsPerSecond() + 1,
            capture.withNote() ^ columns);
  }

  private void rollBackSource() throws InterruptedException {
    if (keptSource.isEmpty()) {
      editSource(random.nextBoolean());
      letChangesPass();
    }
    definitions.rollBack(SOURCE, keptSource.orElseThrow().generation());
    capture = keptSource.orElseThrow().settings();
    keptSource = Optional.empty();
    keptHook = Optional.empty();
    // The login may have changed since that generation served.
    applySource();
  }

  private void editHook() {
    keptHook = Optional.of(new Kept<>(definitions.serving(SINK), hook));
    hook =
        random.nextBoolean()
            ? new Hook(hook.url() + "next/", hook.concurrency())
            : new Hook(hook.url(), hook.concurrency() - 1);
    definitions.apply(hook);
    definitions.awaitServing();
  }

  private void rollBackHook() throws InterruptedException {
    if (keptHook.isEmpty()) {
      editHook();
      letChangesPass();
    }
    definitions.rollBack(SINK, keptHook.orElseThrow().generation());
    hook = keptHook.orElseThrow().settings();
    keptHook = Optional.empty();
    definitions.awaitServing();
  }

  /** The address leads to the new primary afterwards, or the definition gets another address. */
  private void switchPrimary() throws Exception {
    database.prepareSwitch();
    application.switchPrimary();
    address.close();
    address = site.forward(random.nextBoolean() ? address.port() : ports.next(), database.port());
    applySource();
  }

  private void failReceiver(int status) throws IOException, InterruptedException {
    consumers.receiver.failWith(status);
    until("a request fails", () -> consumers.receiver.failedRequests() > 0);
    endOutage();
  }

  /** Some outages are shorter than the ten seconds that the manual names, and some are longer. */
  private void endOutage() throws IOException, InterruptedException {
    Await.pause(Duration.ofMillis(random.nextInt(2_000, 14_000)));
    consumers.receiver.recover();
  }

  private void letChangesPass() throws InterruptedException {
    Await.pause(Duration.ofMillis(random.nextInt(1_000, 4_000)));
  }

  private static void until(String what, Callable<Boolean> condition) {
    await(what).atMost(Consumers.TIMEOUT).until(condition);
  }

  @Override
  public void close() {
    if (address != null) {
      address.close();
    }
    ports.close();
  }
}
