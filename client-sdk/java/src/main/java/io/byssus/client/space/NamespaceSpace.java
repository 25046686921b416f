package io.byssus.client.space;

import java.time.Instant;
import java.util.Optional;

/**
 * The disk space of one namespace.
 *
 * @param id its id
 * @param name its own name
 * @param use why it is stored
 * @param bytes the estimated bytes of all its replicas, including deleted records and unflushed
 *     writes
 * @param owner the name of its definition, or the name for which it is kept or loaded; otherwise
 *     its own name
 * @param ownerKind the kind of its definition, if it has one
 * @param generation the generation of its definition; 0 if it has none
 * @param keptUntil when it is removed without a purge
 * @param purgeable whether a purge would remove it
 * @param obstacle what prevents a purge, or what its removal waits for
 */
public record NamespaceSpace(
    int id,
    String name,
    Use use,
    long bytes,
    String owner,
    Optional<String> ownerKind,
    int generation,
    Optional<Instant> keptUntil,
    boolean purgeable,
    Optional<String> obstacle) {

  /** Why a namespace is stored. */
  public enum Use {
    /** Clients or a definition use it. */
    ACTIVE,
    /** It is the staging namespace of a bulk replace. */
    LOADING,
    /** It is deleted, and can be undeleted. */
    DELETED,
    /** It was replaced, and is kept for a rollback. */
    PREVIOUS_TABLE,
    /** Its generation no longer serves. */
    KEPT_GENERATION,
    /** Its records are being removed. */
    REMOVING,
    /** A use that a newer release has added. */
    UNKNOWN
  }
}
