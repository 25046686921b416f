package io.byssus.client.backups;

import java.time.Instant;
import java.util.Optional;

/**
 * A backup: one snapshot of every shard, and the cluster's namespaces, quotas and definitions.
 *
 * @param number unique in the cluster
 * @param url its address for {@link RestoreSettings}
 * @param started when it began; it contains every write that was acknowledged before
 * @param completed when it was completed; empty while it is in progress
 * @param expires when it is deleted, unless it is still the newest complete backup; empty while it
 *     is in progress
 * @param scheduled whether the schedule started it
 * @param bytes the size of its files; backups share unchanged files
 * @param newDataBytes the size of the data files that were uploaded for it
 * @param problem why it cannot be restored, as of the last check; empty if no problem is known
 */
public record BackupDescription(
    long number,
    String url,
    Instant started,
    Optional<Instant> completed,
    Optional<Instant> expires,
    boolean scheduled,
    long bytes,
    long newDataBytes,
    Optional<String> problem) {}
