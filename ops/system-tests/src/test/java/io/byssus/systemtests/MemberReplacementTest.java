package io.byssus.systemtests;

import static io.byssus.cluster.NodeRole.CONTROL_PLANE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.admin.MemberDescription;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.runtime.Await;
import io.byssus.runtime.ServiceLoop;
import io.byssus.testkit.Seed;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaces every member of the control plane while clients write and create namespaces. */
final class MemberReplacementTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int REPLACEMENTS = Integer.getInteger("replacements", 8);
  private static final Pattern ELECTED = Pattern.compile("control-plane leader: term=(\\d+)");

  private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger names = new AtomicInteger();
  private final Map<String, Integer> kills = new TreeMap<>();
  private final List<String> members = new ArrayList<>();
  private final List<String> otherVictims = new ArrayList<>(List.of("server-1", "dispatcher-1"));
  private RandomGenerator random;
  private ClusterProcesses processes;
  private ByssusClient admin;
  private int steps;

  @Test
  @Tag("slow")
  void noStateIsLostIfOneOfThreeReplacementsHasKills() throws Exception {
    random = Seed.of("MemberReplacementTest").random();
    int disturbed = random.nextInt(3);
    run(3, round -> round == disturbed, NodeRole.KAFKA);
  }

  @Test
  @Tag("faults")
  void noStateIsLostAndNoTermHasTwoLeaders() throws Exception {
    random = Seed.of("MemberReplacementTest").random();
    otherVictims.add("kafka");
    run(REPLACEMENTS, round -> true);
  }

  private void run(int replacements, IntPredicate hasKills, NodeRole... embedded) throws Exception {
    TestCluster.with(
        "members",
        2,
        config -> config.withNodes(3, 1, 1).withEmbedded(embedded),
        cluster -> {
          try (ByssusClient client = cluster.client().adminDeadline(TIMEOUT).build()) {
            begin(cluster, client);
            replaceUnderLoad(cluster, replacements, hasKills);
            assertNamespacesSurvived();
            System.out.printf(
                "@@ %d replacements, kills %s, %d namespaces, %d terms%n",
                replacements, kills, acknowledged.size(), assertOneLeaderPerTerm().size());
            restartWithoutAnyConfiguredMember();
            plantFaults();
          }
        });
  }

  @Test
  @Tag("slow")
  void aGroupFoundedByRelease1BecomesChangeable() throws Exception {
    upgradeAndReplaceALostMember("d1b5257");
  }

  @Test
  @Tag("slow")
  void aGroupFoundedByRelease2BecomesChangeable() throws Exception {
    upgradeAndReplaceALostMember("262c6f7");
  }

  private void upgradeAndReplaceALostMember(String release) throws Exception {
    String released = ReleasedBuild.classPath(release);
    TestCluster.with(
        "released-members",
        2,
        config -> config.withNodes(3, 1, 1).withEmbedded(NodeRole.KAFKA).withClassPath(released),
        cluster -> {
          try (ByssusClient client = cluster.client().adminDeadline(TIMEOUT).build()) {
            begin(cluster, client);
            createNamespace();
            String lost = members.get(0);
            processes.destroy(lost);
            processes.configure(lost, Map.of("join", true));
            List<String> nodes =
                processes.nodes().stream().filter(node -> !node.equals("kafka")).sorted().toList();
            nodes.forEach(node -> processes.process(node).stop(TIMEOUT));
            for (String node : nodes) {
              processes.runFrom(node, TestJvm.classPath());
              processes.setEmbedded(node, !members.contains(node));
              processes.start(node);
            }
            processes.awaitServing(
                nodes.stream().filter(node -> !node.equals(lost)).toList(), TIMEOUT);
            remove(lost, () -> null);
            retry(() -> admin.members().add(processes.address(lost)));
            members.add(lost);
            awaitMembers();

            createNamespace();
            assertNamespacesSurvived();
            assertOneLeaderPerTerm();
          }
        });
  }

  private void begin(TestCluster cluster, ByssusClient client) {
    processes = cluster.processes();
    admin = client;
    members.addAll(processes.nodes(CONTROL_PLANE));
  }

  private void replaceUnderLoad(TestCluster cluster, int replacements, IntPredicate hasKills)
      throws Exception {
    cluster.createNamespace("counted");
    var patient = cluster.client().readDeadline(TIMEOUT).writeDeadline(TIMEOUT);
    SteadyLoad load = new SteadyLoad(patient, "counted", "load");
    try (load;
        ServiceLoop changes =
            ServiceLoop.named("changes")
                .interval(Duration.ofMillis(200))
                .build(this::createNamespace)
                .start()) {
      for (int round = 0; round < replacements; round++) {
        String old = members.get(0);
        boolean sameAddress = round >= 3 && random.nextBoolean();
        Callable<Void> fault = hasKills.test(round) ? this::killAtRandom : () -> null;
        replace(old, sameAddress ? old : "control-plane-" + (round + 4), fault);
        load.awaitProgress(TIMEOUT);
      }
    }
    load.assertStored(admin);
  }

  private void createNamespace() {
    String name = "n" + names.incrementAndGet();
    acknowledged.put(name, admin.admin().createNamespace(name).id());
  }

  /** Alternates between moving a working member, and replacing one that has lost its disk. */
  private void replace(String old, String replacement, Callable<Void> fault) throws Exception {
    if (!old.equals(replacement) && steps++ % 2 == 0) {
      add(replacement, fault);
      remove(old, fault);
      processes.destroy(old);
    } else {
      processes.destroy(old);
      members.remove(old);
      remove(old, fault);
      add(replacement, fault);
    }
  }

  private void add(String name, Callable<Void> fault) throws Exception {
    if (!processes.nodes().contains(name)) {
      processes.add(name, CONTROL_PLANE);
    }
    Map<String, String> own =
        Map.of("id", name, "address", processes.address(name), "raft", processes.raftAddress(name));
    processes.configure(name, Map.of("join", true, "members", List.of(own)));
    processes.start(name);
    retry(() -> admin.members().add(processes.address(name)));
    members.add(name);
    fault.call();
    awaitMembers();
  }

  private void remove(String name, Callable<Void> fault) throws Exception {
    retry(() -> admin.members().remove(name));
    fault.call();
    members.remove(name);
    awaitMembers();
  }

  /** Kills a member during the change, and a node of another role. */
  private Void killAtRandom() throws Exception {
    Await.pause(Duration.ofMillis(random.nextInt(60)));
    String member = members.get(random.nextInt(members.size()));
    String other = otherVictims.get(random.nextInt(otherVictims.size()));
    for (String node : List.of(member, other)) {
      processes.process(node).kill();
      processes.start(node);
      kills.merge(node.replaceAll("-\\d+$", ""), 1, Integer::sum);
    }
    return null;
  }

  private void awaitMembers() {
    Awaitility.await("the members are " + members)
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(ByssusClientException.class)
        .until(
            () -> admin.members().list(),
            all ->
                all.stream()
                        .map(MemberDescription::id)
                        .toList()
                        .equals(members.stream().sorted().toList())
                    && all.stream()
                        .allMatch(m -> m.up() && m.state() == MemberDescription.State.VOTING));
  }

  private static void retry(Callable<?> call) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(ByssusClientException.class)
        .until(() -> call.call() != null);
  }

  private void restartWithoutAnyConfiguredMember() throws Exception {
    List<String> nodes = List.of("server-1", "dispatcher-1");
    for (String node : nodes) {
      processes.process(node).kill();
      processes.start(node);
    }
    processes.awaitServing(nodes, TIMEOUT);
    createNamespace();
    assertTrue(admin.namespace("n" + names.get()).get(Key.of("k")).isEmpty());
    String log = Files.readString(processes.process("server-1").log());
    assertTrue(log.contains("lists no current member"));
  }

  private void assertNamespacesSurvived() {
    Map<String, Integer> found = new HashMap<>();
    for (NamespaceDescription namespace : admin.admin().listNamespaces()) {
      found.put(namespace.name(), namespace.id());
    }
    assertFalse(acknowledged.isEmpty());
    assertEquals(found.size(), Set.copyOf(found.values()).size());
    acknowledged.forEach((name, id) -> assertEquals(id, found.get(name), name));
  }

  private Map<Long, String> assertOneLeaderPerTerm() throws IOException {
    Map<Long, String> leaders = new TreeMap<>();
    for (String member : processes.nodes(CONTROL_PLANE)) {
      Matcher elected = ELECTED.matcher(Files.readString(processes.process(member).log()));
      while (elected.find()) {
        String other = leaders.put(Long.parseLong(elected.group(1)), member);
        assertNull(member.equals(other) ? null : other, "term " + elected.group(1));
      }
    }
    assertFalse(leaders.isEmpty());
    return leaders;
  }

  /** Loses a namespace, and starts a replacement as the founder of a group of its own. */
  private void plantFaults() throws Exception {
    admin.admin().deleteNamespace(acknowledged.keySet().iterator().next());
    assertThrows(AssertionError.class, this::assertNamespacesSurvived);

    long firstTerm = assertOneLeaderPerTerm().keySet().iterator().next();
    String name = "control-plane-99";
    processes.add(name, CONTROL_PLANE);
    Map<String, String> own =
        Map.of("id", name, "address", processes.address(name), "raft", processes.raftAddress(name));
    processes.configure(name, Map.of("members", List.of(own)));
    for (long term = 1; term <= firstTerm; term++) {
      processes.start(name);
      processes.awaitServing(name, TIMEOUT);
      processes.process(name).stop(TIMEOUT);
    }
    assertThrows(AssertionError.class, this::assertOneLeaderPerTerm);
  }
}
