package io.byssus.controlplane.replayers;

import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import java.util.List;

/**
 * How far a generation has processed its input, according to all replayers.
 *
 * @param shares the parts in which a replayer reports the lag of its own partitions
 * @param main the parts in which every replayer reports the lag of the whole generation
 */
record InputProgress(List<PartStatus> shares, List<PartStatus> main) {
  static InputProgress of(List<PartStatus> parts) {
    return new InputProgress(
        parts.stream()
            .filter(part -> part.getRole() == Role.TABLE || part.getRole() == Role.SHARE)
            .toList(),
        parts.stream().filter(part -> part.getRole() == Role.INPUT).toList());
  }

  long lagRecords() {
    long ofShares = shares.stream().mapToLong(PartStatus::getLagRecords).sum();
    return main.stream().mapToLong(PartStatus::getLagRecords).reduce(ofShares, Math::max);
  }

  /** The parts whose rates add up to the generation's. */
  List<PartStatus> working() {
    return main.isEmpty() ? shares : main;
  }
}
