package io.byssus.client.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The space of the disk that holds a node's data directory.
 *
 * @param path the directory
 * @param totalBytes the used and the free bytes; 0 if the disk cannot be measured
 * @param freeBytes the bytes that can still be written
 * @param fullIn the time until the disk is full at the rate of the last ten minutes; empty if that
 *     is more than 30 days
 * @param writableBytes for a server, the bytes that can be written before it reaches its setting
 *     {@code min-free-disk}
 * @param error why the disk cannot be measured or written; otherwise empty
 */
public record DiskUsage(
    String path,
    long totalBytes,
    long freeBytes,
    Optional<Duration> fullIn,
    OptionalLong writableBytes,
    String error) {}
