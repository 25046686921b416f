package io.byssus.systemtests.hosts;

import static io.byssus.systemtests.hosts.Network.address;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The faults, and the packets that each drops. */
enum Fault {
  NONE(20),
  /** The Raft leader's host is isolated. */
  LEADER(60),
  /** The host that captures PostgreSQL is isolated. */
  CAPTURE(60),
  /** The Raft leader's host sends, but receives nothing. */
  DEAF(60),
  /** Only the connections that the capture's host opened itself work on that host. */
  INBOUND(60),
  /** The capture's host reaches only the client's host. */
  PEERS(60),
  /** PostgreSQL and MySQL are unreachable. */
  DATABASES(70),
  /** Redis is unreachable. */
  REDIS(30),
  /** The connections to the databases and Redis are dead, but new ones work at once. */
  FORGOTTEN(0),
  /** Every host loses 5% of the packets that it receives. */
  LOSS(60),
  /** A host is isolated and its processes are killed. It stays down until all has resumed. */
  POWER(90);

  private final Duration usualHold;

  Fault(int holdSeconds) {
    this.usualHold = Duration.ofSeconds(holdSeconds);
  }

  static Fault named(String name) {
    return valueOf(name.strip().toUpperCase(Locale.ROOT));
  }

  /** How long the fault lasts by default. */
  Duration usualHold() {
    return usualHold;
  }

  /**
   * Returns the ports of the client's host whose connections are dead from the fault on, as if a
   * firewall had lost their state.
   */
  List<Integer> cutPorts(int redisPort) {
    return switch (this) {
      case DATABASES -> List.of(Databases.POSTGRES_PORT, Databases.MYSQL_PORT);
      case REDIS -> List.of(redisPort);
      case FORGOTTEN -> List.of(Databases.POSTGRES_PORT, Databases.MYSQL_PORT, redisPort);
      default -> List.of();
    };
  }

  /** Returns the matches for {@link Network#drop}. Only {@link #POWER} uses {@code lostHost}. */
  List<String> matches(HostCluster.Leaders leaders, int lostHost, int redisPort) {
    String capture = address(leaders.capture());
    String client = address(Network.CLIENT_HOST);
    return switch (this) {
      case NONE, FORGOTTEN -> List.of();
      case LEADER -> isolate(leaders.raft());
      case CAPTURE -> isolate(leaders.capture());
      case DEAF -> List.of("ip daddr " + address(leaders.raft()));
      case INBOUND -> List.of("ip daddr " + capture + " tcp dport {7400-7404, 9092, 9093}");
      case PEERS ->
          List.of(
              "ip saddr " + capture + " ip daddr != " + client,
              "ip daddr " + capture + " ip saddr != " + client);
      case DATABASES, REDIS -> {
        String ports =
            cutPorts(redisPort).stream()
                .map(String::valueOf)
                .collect(Collectors.joining(", ", "{", "}"));
        yield List.of("tcp dport " + ports, "tcp sport " + ports);
      }
      case LOSS -> List.of("numgen random mod 100 < 5");
      case POWER -> isolate(lostHost);
    };
  }

  private static List<String> isolate(int host) {
    return List.of("ip saddr " + address(host), "ip daddr " + address(host));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
