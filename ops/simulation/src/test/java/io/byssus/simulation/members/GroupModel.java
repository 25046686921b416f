package io.byssus.simulation.members;

import static io.byssus.proto.admin.v1.MemberState.MEMBER_JOINING;
import static io.byssus.proto.admin.v1.MemberState.MEMBER_LEAVING;
import static io.byssus.proto.admin.v1.MemberState.MEMBER_VOTING;
import static io.byssus.simulation.members.States.check;
import static io.byssus.simulation.members.States.peer;

import io.byssus.controlplane.state.ChangeHistory;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.MemberPlanner;
import io.byssus.controlplane.state.RecoveredState;
import io.byssus.proto.internal.v1.ChangeMemberCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.GroupMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Random changes of a Raft group, under crashes, lost disks and forced recoveries. */
final class GroupModel {
  private static final int HOSTS = 5;
  private static final int STEPS = 1_500;
  private static final List<GroupMember> FOUNDERS =
      IntStream.range(0, 3).mapToObj(host -> States.member(host, 0)).toList();

  private final RandomGenerator random;
  private final Set<Rule> off;
  private final Map<String, Integer> events;
  private final List<Host> hosts = new ArrayList<>();
  private final Map<List<Long>, Host> leaders = new HashMap<>();

  /** The committed entries of the old group, and of each forced one. */
  private final List<List<Entry>> committed = new ArrayList<>(List.of(new ArrayList<>()));

  private int lastIndex;

  GroupModel(RandomGenerator random, Set<Rule> off, Map<String, Integer> events) {
    this.random = random;
    this.off = off;
    this.events = events;
    Set<String> voters = FOUNDERS.stream().map(States::peer).collect(Collectors.toSet());
    Entry first = new Entry(0, voters, voters, States.READY);
    for (int i = 0; i < HOSTS; i++) {
      Host host = new Host();
      host.self = States.member(i, i < FOUNDERS.size() ? 0 : ++lastIndex);
      if (i < FOUNDERS.size()) {
        host.log.add(first);
      }
      hosts.add(host);
    }
  }

  void run() {
    for (int step = 0; step < STEPS; step++) {
      Host host = hosts.get(random.nextInt(HOSTS));
      Host other = hosts.get(random.nextInt(HOSTS));
      int dice = random.nextInt(1_000);
      if (dice < 25) {
        host.up = false;
        host.leads = false;
      } else if (dice < 150) {
        host.up = true;
      } else if (dice < 200) {
        campaign(host, 0.8);
      } else if (dice < 240) {
        wipe(host);
      } else if (dice < 241) {
        force(host);
      } else {
        hosts.stream()
            .filter(each -> each.leads)
            .skip(dice % 2 * random.nextInt(2))
            .findFirst()
            .ifPresent(leader -> lead(leader, other, dice));
      }
    }
    converge();
  }

  private void lead(Host leader, Host other, int dice) {
    if (dice < 300) {
      command(leader, other);
    } else if (dice < 450) {
      reconcile(leader);
    } else {
      replicate(leader, other);
    }
  }

  private Optional<Host> reach(String peer) {
    return hosts.stream().filter(host -> host.up && peer(host.self).equals(peer)).findFirst();
  }

  private static boolean knows(Host from, Host to) {
    return from.last().voters().contains(peer(to.self))
        || from.last().old().contains(peer(to.self));
  }

  private static boolean acceptsTerm(Host from, Host to) {
    Host behind = from.term < to.term ? from : to;
    boolean accepted = from.term >= to.term;
    if (from.term != to.term) {
      behind.term = Math.max(from.term, to.term);
      behind.vote = "";
      behind.leads = false;
    }
    return accepted;
  }

  private void campaign(Host host, double delivery) {
    if (!host.up || host.leads || host.log.isEmpty() || !knows(host, host)) {
      return;
    }
    long term = ++host.term;
    host.vote = peer(host.self);
    Set<String> votes = new HashSet<>();
    for (Host voter : hosts) {
      if (voter.up
          && knows(host, voter)
          && (voter == host || random.nextDouble() < delivery)
          && acceptsTerm(host, voter)
          && host.term == term
          && (voter.vote.isEmpty() || voter.vote.equals(peer(host.self)))
          && !hasNewerLog(voter, host)) {
        voter.vote = peer(host.self);
        votes.add(peer(voter.self));
      }
    }
    if (host.term == term && host.last().hasMajority(votes::contains)) {
      check(leaders.put(List.of((long) host.group, term), host) == null, "two leaders in a term");
      host.leads = true;
      host.commit = 0;
      host.acknowledged.clear();
      append(host, host.last().voters(), host.last().old(), host.last().state());
      events.merge("elections", 1, Integer::sum);
    }
  }

  private static boolean hasNewerLog(Host a, Host b) {
    return !a.log.isEmpty()
        && (a.last().term() > b.last().term()
            || (a.last().term() == b.last().term() && a.log.size() > b.log.size()));
  }

  private void append(Host leader, Set<String> voters, Set<String> old, ControlPlaneState state) {
    leader.log.add(new Entry(leader.term, voters, old, state));
    replicate(leader, leader);
  }

  private void replicate(Host leader, Host follower) {
    if (follower != leader && !(knows(leader, follower) && copyLog(leader, follower))) {
      return;
    }
    leader.acknowledged.put(peer(follower.self), leader.log.size());
    if (leader.commit == leader.log.size()
        || !leader
            .last()
            .hasMajority(p -> leader.acknowledged.getOrDefault(p, 0) == leader.log.size())) {
      return;
    }
    leader.commit = leader.log.size();
    List<Entry> known = committed.get(leader.group);
    requirePrefix(known, leader.log, Math.min(known.size(), leader.commit));
    known.addAll(leader.log.subList(Math.min(known.size(), leader.commit), leader.commit));
    if (!leader.last().old().equals(leader.last().voters())) {
      append(leader, leader.last().voters(), leader.last().voters(), leader.last().state());
    } else if (!knows(leader, leader)) {
      leader.leads = false;
    }
  }

  private boolean copyLog(Host leader, Host follower) {
    if (!follower.up || !acceptsTerm(leader, follower)) {
      return false;
    }
    if (!follower.log.isEmpty() && follower.group != leader.group) {
      List<Entry> known = committed.get(follower.group);
      requirePrefix(known, leader.log, Math.min(known.size(), follower.log.size()));
    }
    follower.leads = false;
    follower.group = leader.group;
    follower.log = new ArrayList<>(leader.log);
    return true;
  }

  private static void requirePrefix(List<Entry> known, List<Entry> log, int size) {
    check(
        size <= log.size() && IntStream.range(0, size).allMatch(i -> known.get(i) == log.get(i)),
        "a committed entry was lost");
  }

  private static List<GroupMember> members(ControlPlaneState state) {
    List<GroupMember> recorded = state.image().cluster().orElseThrow().getGroup().getMembersList();
    return recorded.isEmpty() ? FOUNDERS : recorded;
  }

  private MemberPlanner planner(Host leader) {
    return new MemberPlanner(
        members(leader.last().state()),
        member -> leader.last().voters().contains(peer(member)),
        member -> off.contains(Rule.MAJORITY_STAYS_UP) || reach(peer(member)).isPresent());
  }

  /** The operator adds an empty process, or removes a member. */
  private void command(Host leader, Host target) {
    MemberPlanner planner = planner(leader);
    Optional<GroupMember> member =
        planner.members().stream().filter(m -> m.getId().equals(target.self.getId())).findFirst();
    if (member.isEmpty() && target.up && target.log.isEmpty() && planner.down().isEmpty()) {
      record(leader, target.self.toBuilder().setState(MEMBER_JOINING).build());
    } else if (member.filter(m -> m.getState() == MEMBER_LEAVING).isPresent()) {
      record(leader, target.self.toBuilder().setState(MEMBER_JOINING).build());
    } else if (member.filter(planner::keepsMajorityWithout).isPresent()
        && (random.nextInt(4) == 0 || !peer(member.get()).equals(peer(target.self)))) {
      record(leader, member.get().toBuilder().setState(MEMBER_LEAVING).build());
    }
  }

  private void record(Host leader, GroupMember member) {
    var change = ChangeMemberCommand.newBuilder().setMember(member).addAllFounders(FOUNDERS);
    Entry last = leader.last();
    append(
        leader,
        last.voters(),
        last.old(),
        States.apply(last.state(), ControlCommand.newBuilder().setChangeMember(change)));
  }

  private void reconcile(Host leader) {
    if (leader.commit != leader.log.size()) {
      return;
    }
    String leaderId = off.contains(Rule.TRANSFER_FIRST) ? "" : leader.self.getId();
    planner(leader).next(leaderId).ifPresent(step -> run(leader, step));
  }

  private void run(Host leader, MemberPlanner.Step step) {
    events.merge(step.action().name(), 1, Integer::sum);
    String peer = peer(step.member());
    Optional<Host> target = reach(peer);
    Set<String> voters = new HashSet<>(leader.last().voters());
    switch (step.action()) {
      case RECORD -> record(leader, step.member());
      case TRANSFER -> target.filter(to -> copyLog(leader, to)).ifPresent(to -> campaign(to, 1));
      case ADD_VOTER -> target.filter(to -> copyLog(leader, to)).ifPresent(to -> voters.add(peer));
      case REMOVE_VOTER -> voters.remove(peer);
    }
    if (step.action().name().endsWith("VOTER") && !voters.equals(leader.last().voters())) {
      Predicate<String> up = each -> reach(each).isPresent();
      check(
          !leader.last().hasMajority(up) || new Entry(0, voters, voters, null).hasMajority(up),
          "a change cost the group its majority");
      append(leader, voters, leader.last().voters(), leader.last().state());
    }
  }

  /** Empties a directory, unless a configuration that can still count would lose its majority. */
  private void wipe(Host host) {
    List<Entry> known = committed.get(committed.size() - 1);
    Predicate<String> remains =
        peer ->
            hosts.stream()
                .anyMatch(h -> h != host && !h.log.isEmpty() && peer(h.self).equals(peer));
    boolean tolerated =
        hosts.stream()
            .filter(each -> each.group == committed.size() - 1 && !each.log.isEmpty())
            .flatMap(
                each ->
                    each.log.stream()
                        .skip(Math.max(0, Math.min(known.size(), each.log.size()) - 1)))
            .allMatch(entry -> entry.hasMajority(remains));
    if (!host.log.isEmpty() && tolerated) {
      host.log = new ArrayList<>();
      host.term = 0;
      host.vote = "";
      host.leads = false;
      host.group = 0;
      if (!off.contains(Rule.NEW_INDEX)) {
        host.self = host.self.toBuilder().setIndex(++lastIndex).build();
      }
      events.merge("emptied directories", 1, Integer::sum);
    }
  }

  /** The other members keep running: the operator was wrong to consider them lost. */
  private void force(Host host) {
    if (host.log.isEmpty() || committed.size() > 1) {
      return;
    }
    if (!off.contains(Rule.NEW_INDEX_AT_RECOVERY)) {
      host.self = host.self.toBuilder().setIndex(++lastIndex).build();
    }
    ControlPlaneState survivor = host.last().state();
    ControlPlaneState recovered =
        ControlPlaneState.of(
            new RecoveredState(survivor, new ChangeHistory(1, survivor.image().revision()))
                .build(host.self, 0, List.of(), Optional.empty(), 1));
    Set<String> alone = Set.of(peer(host.self));
    host.log.add(new Entry(++host.term, alone, alone, recovered));
    host.leads = false;
    host.up = true;
    host.group = committed.size();
    committed.add(new ArrayList<>());
    campaign(host, 1);
    events.merge("forced groups", 1, Integer::sum);
  }

  /** Without further faults, the newest group gets a leader and completes its changes. */
  private void converge() {
    hosts.forEach(host -> host.up = host.log.isEmpty() || host.group == committed.size() - 1);
    hosts.forEach(host -> host.leads = false);
    for (int round = 0; round < 300; round++) {
      Optional<Host> found =
          hosts.stream()
              .filter(host -> host.leads)
              .max(Comparator.comparingLong(host -> host.term));
      if (found.isEmpty()) {
        campaign(hosts.get(random.nextInt(HOSTS)), 1);
        continue;
      }
      Host leader = found.get();
      hosts.stream().filter(host -> leader.leads).forEach(host -> replicate(leader, host));
      if (!leader.leads || leader.commit != leader.log.size()) {
        leader.leads &= leader.last().hasMajority(peer -> reach(peer).isPresent());
        continue;
      }
      List<GroupMember> members = members(leader.last().state());
      if (members.stream().allMatch(member -> member.getState() == MEMBER_VOTING)) {
        check(
            leader
                .last()
                .voters()
                .equals(members.stream().map(States::peer).collect(Collectors.toSet())),
            "the voters differ from the recorded members");
        return;
      }
      // The operator removes lost members, after cancelling the removal of the others.
      if (members.stream()
          .anyMatch(m -> m.getState() != MEMBER_LEAVING && reach(peer(m)).isEmpty())) {
        for (GroupMember member : members) {
          boolean lost = reach(peer(member)).isEmpty();
          if (lost != (member.getState() == MEMBER_LEAVING)) {
            record(
                leader,
                member.toBuilder().setState(lost ? MEMBER_LEAVING : MEMBER_JOINING).build());
          }
        }
        hosts.stream().filter(host -> leader.leads).forEach(host -> replicate(leader, host));
      }
      reconcile(leader);
    }
    throw new AssertionError("the group did not converge: " + hosts);
  }
}
