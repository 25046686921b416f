package io.byssus.controlplane.members;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.config.ControlPlaneConfig;
import io.byssus.controlplane.config.Member;
import io.byssus.controlplane.state.MemberRules;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.DescribeMemberResponse;
import io.byssus.proto.internal.v1.GroupFile;
import io.byssus.proto.internal.v1.GroupMember;
import io.byssus.proto.internal.v1.MemberGroup;
import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's Raft identity, and the newest group that it has seen. Both are kept in the data
 * directory, because a restarted member applies its Raft log only after it has found a leader.
 *
 * <p>JRaft rejects requests that are addressed to another index. A directory that joins, or forces
 * a new group, therefore takes a random index: it can neither vote nor acknowledge entries in the
 * name of its predecessor. Thread-safe.
 */
public final class GroupView {
  public static final String RAFT_FOLDER = "raft";

  private static final Logger log = LoggerFactory.getLogger(GroupView.class);
  private static final String FILE = "group";

  private final DataDirectory data;
  private final Supplier<ClusterImage> applied;
  private volatile GroupFile file;

  private GroupView(DataDirectory data, Supplier<ClusterImage> applied, GroupFile file) {
    this.data = data;
    this.applied = applied;
    this.file = file;
  }

  /**
   * Reads the identity, or chooses one for an empty directory. The identity for a forced recovery
   * is not stored before {@link #save}.
   *
   * @param groupExists whether an empty directory must join even though {@code join} is not set
   * @throws IOException if the directory belongs to another member, or lacks its Raft log
   */
  static GroupView open(
      DataDirectory data,
      ControlPlaneConfig config,
      BooleanSupplier groupExists,
      Supplier<ClusterImage> applied)
      throws IOException {
    boolean hasLog = Files.exists(data.resolve(RAFT_FOLDER));
    if (config.forceNewGroup() && !hasLog) {
      throw new IOException(
          "force-new-group names this member, but data directory %s has no Raft log; name a member"
                  .formatted(data.path())
              + " that still has its data");
    }
    Optional<byte[]> stored = data.read(FILE);
    GroupFile.Builder file =
        stored.isPresent()
            ? checked(GroupFile.parseFrom(stored.get()), data, config)
            : created(data, config, groupExists);
    if (file.getStarted() && !hasLog) {
      throw new IOException(
          "data directory %s has lost its Raft log; delete the whole directory, and replace this"
                  .formatted(data.path())
              + " member (docs/operations/members.md)");
    }
    file.setForced(file.getForced() && config.forceNewGroup());
    GroupView view = new GroupView(data, applied, file.build());
    // A member must be able to start, and report, on a full disk.
    if (!stored.map(ByteString::copyFrom).equals(Optional.of(view.file.toByteString()))) {
      view.save();
    }
    if (file.getForced() && !file.getRecovering()) {
      log.warn(
          "Ignoring force-new-group, which has already taken effect; remove the setting. To force"
              + " another new group, first start this member once without it");
    } else if (config.forceNewGroup() && !file.getRecovering()) {
      file.setForced(true).setRecovering(true).setAdmitted(false);
      view.file = file.setSelf(withRandomIndex(config)).build();
    }
    return view;
  }

  private static GroupFile.Builder created(
      DataDirectory data, ControlPlaneConfig config, BooleanSupplier groupExists)
      throws IOException {
    if (MemberStamp.read(data).isEmpty() && (config.join() || groupExists.getAsBoolean())) {
      return GroupFile.newBuilder().setSelf(withRandomIndex(config));
    }
    return withFounders(GroupFile.newBuilder(), data, config)
        .setSelf(config.self().founder())
        .setAdmitted(true);
  }

  private static GroupFile.Builder checked(
      GroupFile stored, DataDirectory data, ControlPlaneConfig config) throws IOException {
    GroupMember configured = config.self().founder();
    if (!name(configured).equals(name(stored.getSelf()))) {
      throw MemberStamp.mismatch(data, name(stored.getSelf()), name(configured));
    }
    GroupFile.Builder file = stored.toBuilder();
    file.getSelfBuilder().setAddress(configured.getAddress());
    if (stored.getFoundersCount() == 0) {
      return file;
    }
    if (stored.getStarted()
        && !MemberStamp.read(data).equals(Optional.of(MemberStamp.of(config)))) {
      log.info(
          "Ignoring the other entries of the members setting, because the group already exists;"
              + " 'byssus admin members' lists and changes its members");
      return file;
    }
    return withFounders(file, data, config);
  }

  private static GroupFile.Builder withFounders(
      GroupFile.Builder file, DataDirectory data, ControlPlaneConfig config) throws IOException {
    MemberStamp.check(data, config);
    return file.clearFounders()
        .addAllFounders(config.members().stream().map(Member::founder).toList());
  }

  private static String name(GroupMember member) {
    return member.getId() + "@" + member.getRaftAddress();
  }

  private static GroupMember withRandomIndex(ControlPlaneConfig config) {
    int index = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    return config.self().founder().toBuilder().setIndex(index).build();
  }

  public GroupMember self() {
    return file.getSelf();
  }

  public GroupFile file() {
    return file;
  }

  /** The newest recorded group; without members if the founders were never changed. */
  MemberGroup group() {
    return newer(
        file.getGroup(), applied.get().cluster().orElse(Cluster.getDefaultInstance()).getGroup());
  }

  private static MemberGroup newer(MemberGroup a, MemberGroup b) {
    return b.getVersion() > a.getVersion() ? b : a;
  }

  /** The members; possibly outdated or empty while this one waits to join. */
  public List<GroupMember> members() {
    MemberGroup group = group();
    return group.getVersion() == 0 ? file.getFoundersList() : group.getMembersList();
  }

  List<GroupMember> others() {
    return members().stream().filter(member -> !member.getId().equals(self().getId())).toList();
  }

  private boolean isListed() {
    return members().stream().anyMatch(member -> MemberRules.isSame(member, self()));
  }

  /** Whether the group has listed this member, and no longer does. */
  boolean isRemoved() {
    return file.getAdmitted() && !isListed();
  }

  /** Stores what this member has applied. */
  synchronized void update(boolean hasLeader) throws IOException {
    GroupFile.Builder next = file.toBuilder().setStarted(file.getStarted() || hasLeader);
    applied.get().cluster().ifPresent(cluster -> next.setClusterId(cluster.getClusterId()));
    store(next.setAdmitted(file.getAdmitted() || isListed()), group());
  }

  /** Stores a founder's instance id, and the group that another member of this cluster has seen. */
  synchronized void update(DescribeMemberResponse other) throws IOException {
    GroupFile theirs = other.getFile();
    if (!theirs.getClusterId().equals(file.getClusterId())) {
      return;
    }
    GroupFile.Builder next = file.toBuilder();
    String id = theirs.getSelf().getId();
    if (file.getStarted()
        && theirs.getStarted()
        && file.getFoundersList().contains(theirs.getSelf())
        && !file.containsFounderInstances(id)) {
      next.putFounderInstances(id, other.getInstanceId());
    }
    store(next, newer(file.getGroup(), theirs.getGroup()));
  }

  /** Records that the forced recovery is committed. */
  synchronized void recovered() throws IOException {
    store(file.toBuilder().setRecovering(false).setAdmitted(true), group());
  }

  private void store(GroupFile.Builder next, MemberGroup group) throws IOException {
    GroupFile changed = (group.getVersion() == 0 ? next : next.setGroup(group)).build();
    if (!changed.equals(file)) {
      data.write(FILE, changed.toByteArray());
      file = changed;
    }
  }

  /** Whether the data directory already has this identity. */
  boolean isSaved() throws IOException {
    return GroupFile.parseFrom(data.read(FILE).orElseThrow()).getSelf().equals(self());
  }

  synchronized void save() throws IOException {
    data.write(FILE, file.toByteArray());
  }
}
