package io.byssus.systemtests.hosts;

import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Starts the cluster and the load, applies the faults of a plan, and checks the data. */
final class Scenario {
  /** Generous, because other clusters may run on the same processors. */
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  private final Network network;
  private final ClusterFiles files;
  private final Databases databases;
  private final Plan plan;
  private final HostProcesses processes;
  private final Poller poller;
  private final HostCluster cluster;
  private final CallLog calls = new CallLog();
  private final WriteHistory history = new WriteHistory();
  private final List<String> notResumed = new ArrayList<>();
  private int powerLosses;

  Scenario(Network network, ClusterFiles files, Databases databases, Plan plan) {
    this.network = network;
    this.files = files;
    this.databases = databases;
    this.plan = plan;
    this.processes = new HostProcesses(network, files);
    this.poller = new Poller(processes, TIMEOUT);
    this.cluster = new HostCluster(files, processes, databases, poller);
  }

  Verdict run() throws Exception {
    progress("starting the cluster");
    cluster.start();
    progress("applying the definitions");
    cluster.define();
    progress("starting the load");
    LoadSchedule schedule = new LoadSchedule(calls);
    new KeyValueLoad(cluster, history).start(schedule);
    new PipelineLoad(cluster, databases, history, schedule).start();
    try {
      for (int i = 0; i < plan.faults().size(); i++) {
        if (i > 0) {
          repair();
        }
        cluster.awaitInSync(plan.prompt());
        poller.untilEmpty("the load is not steady", () -> notResumedSince(0));
        apply(plan.faults().get(i));
      }
      schedule.stop();
      return check();
    } finally {
      calls.write(files.directory().resolve("calls.tsv"));
    }
  }

  private void apply(Fault fault) throws IOException, InterruptedException, TimeoutException {
    HostCluster.Leaders leaders = cluster.leaders();
    int lostHost = List.of(leaders.capture(), leaders.raft(), leaders.kafka()).get(powerLosses % 3);
    String name = fault == Fault.POWER ? "power of host " + lostHost : fault.toString();
    progress("applying the fault " + name);
    List<String> oldConnections =
        network.connectionsTo(Network.CLIENT_HOST, fault.cutPorts(databases.redisPort()));
    List<String> matches = new ArrayList<>(oldConnections);
    matches.addAll(fault.matches(leaders, lostHost, databases.redisPort()));
    long begin = calls.now();
    network.drop(matches);
    if (fault == Fault.POWER) {
      processes.kill(lostHost);
      powerLosses++;
    }
    Thread.sleep(plan.hold(fault).toMillis());
    if (fault != Fault.POWER) {
      network.drop(oldConnections);
    }
    report(name + " for " + plan.hold(fault).toSeconds() + " s", begin, "; " + leaders);
  }

  /** Ends what remains of the last fault. */
  private void repair() throws IOException, InterruptedException, TimeoutException {
    long begin = calls.now();
    network.heal();
    for (int host : processes.restartKilled()) {
      cluster.awaitInSync(plan.prompt());
      report("restart of host " + host, begin, "");
    }
  }

  /** Waits until every function has resumed, and prints the outages. */
  private void report(String name, long begin, String note) throws InterruptedException {
    long ended = calls.now();
    boolean resumed = await("not resumed from " + name, () -> notResumedSince(ended));
    System.out.printf(
        "%n%s: %s%s%n%s%n",
        name, resumed ? "resumed" : "NOT RESUMED", note, OutageReport.since(begin, calls));
  }

  private List<String> notResumedSince(long time) {
    return plan.prompt() ? calls.notPromptSince(time) : calls.notWorkingSince(time);
  }

  private Verdict check() throws Exception {
    progress("checking the data");
    DataCheck check = new DataCheck(cluster.newClient(), databases, history, poller);
    if (notResumed.isEmpty() && await("calls are still open", calls::open)) {
      await("pipelines have not caught up", check::differences);
    }
    List<String> wrong = check.run();
    progress("checked " + history.size() + " keys and three pipelines; wrong: " + wrong);
    String key =
        calls.of(Function.PUT).stream().filter(Call::succeeded).findFirst().orElseThrow().detail();
    check.plant(key);
    return new Verdict(notResumed, wrong, check.run(), key);
  }

  /** Waits until there are no problems. If some remain, adds them to the verdict. */
  private boolean await(String what, Callable<List<String>> problems) throws InterruptedException {
    try {
      poller.untilEmpty(what, problems);
      return true;
    } catch (TimeoutException e) {
      notResumed.add(e.getMessage());
      return false;
    }
  }

  private static void progress(String step) {
    System.out.println(
        LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + step);
  }
}
