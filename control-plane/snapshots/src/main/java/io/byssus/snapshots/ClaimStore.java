package io.byssus.snapshots;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.proto.internal.v1.StoreClaim;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The claims to one cluster's folder in an object store: {@code CLUSTER-ID/claims/SEQUENCE-TOKEN}.
 * Each claim is an object of its own, so a late write cannot replace a later claim.
 */
public final class ClaimStore {
  private static final Pattern NAME = Pattern.compile("(\\d{1,18})-([0-9a-f]{16})");
  private static final int MAX_BYTES = 64 << 10;

  private final ObjectStore store;
  private final String clusterId;
  private final String prefix;

  /** Identifies a claim. */
  public record Name(long sequence, long token) {
    /** The name of a claim. */
    public static Name of(StoreClaim claim) {
      return new Name(claim.getSequence(), claim.getToken());
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%d-%016x", sequence, token);
    }
  }

  /** The claims to a cluster's folder. */
  public ClaimStore(ObjectStore store, String clusterId) {
    this.store = store;
    this.clusterId = clusterId;
    this.prefix = clusterId + "/claims/";
  }

  /** The URL of the cluster's folder. */
  public String folderUrl() {
    return store.url() + "/" + clusterId;
  }

  /** The claims, by sequence. */
  public NavigableSet<Name> list() throws IOException {
    NavigableSet<Name> names =
        new TreeSet<>(Comparator.comparingLong(Name::sequence).thenComparingLong(Name::token));
    for (String object : store.list(prefix).keySet()) {
      Matcher parts = NAME.matcher(object);
      if (parts.matches()) {
        names.add(
            new Name(Long.parseLong(parts.group(1)), Long.parseUnsignedLong(parts.group(2), 16)));
      }
    }
    return names;
  }

  /** Reads the claim with the highest sequence. Of a damaged one, only the name is returned. */
  public Optional<StoreClaim> highest() throws IOException {
    Name name = list().pollLast();
    if (name == null) {
      return Optional.empty();
    }
    StoreClaim.Builder claim = StoreClaim.newBuilder();
    try (InputStream in = store.get(prefix + name)) {
      claim.mergeFrom(in.readNBytes(MAX_BYTES));
    } catch (InvalidProtocolBufferException e) {
      claim.clear();
    }
    return Optional.of(claim.setSequence(name.sequence).setToken(name.token).build());
  }

  /** The id of the cluster that made a claim to this folder. */
  public String claimant(StoreClaim claim) {
    return BackupUrl.parse(claim.getHolder()).clusterId().orElse(clusterId);
  }

  /** Stores a claim. */
  public void put(StoreClaim claim) throws IOException {
    store.put(prefix + Name.of(claim), claim.toByteArray());
  }

  /** Deletes a claim if it exists. */
  public void delete(Name name) throws IOException {
    store.delete(prefix + name);
  }
}
