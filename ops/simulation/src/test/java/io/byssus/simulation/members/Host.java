package io.byssus.simulation.members;

import io.byssus.proto.internal.v1.GroupMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A machine with one member's data directory. */
final class Host {
  GroupMember self;
  List<Entry> log = new ArrayList<>();
  long term;
  String vote = "";
  int group;
  boolean up = true;
  boolean leads;
  final Map<String, Integer> acknowledged = new HashMap<>();
  int commit;

  Entry last() {
    return log.get(log.size() - 1);
  }

  @Override
  public String toString() {
    return log.isEmpty()
        ? "%n%s is empty".formatted(States.peer(self))
        : "%n%s group=%d leads=%b last=%d/%d voters=%s old=%s"
            .formatted(
                States.peer(self),
                group,
                leads,
                last().term(),
                log.size(),
                last().voters(),
                last().old());
  }
}
