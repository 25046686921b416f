package io.byssus.client;

import java.io.Serializable;

/**
 * A file of sorted records in the cluster's object store; see {@link NamespaceLoad#addParts}.
 *
 * @param shard the shard of its records
 * @param sha256 its hash, in hexadecimal digits
 */
public record UploadedPart(int shard, String sha256) implements Serializable {}
