package io.byssus.simulation.members;

import io.byssus.controlplane.state.ControlPlaneState;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A log entry with the configuration and the state after it. Compared by identity.
 *
 * @param old the previous voters during a joint configuration; otherwise the same as voters
 */
record Entry(long term, Set<String> voters, Set<String> old, ControlPlaneState state) {
  boolean hasMajority(Predicate<String> agrees) {
    return voters.stream().filter(agrees).count() > voters.size() / 2
        && old.stream().filter(agrees).count() > old.size() / 2;
  }
}
