/**
 * The implementation of the SDK. Its types are public only because it spans several packages: they
 * are not part of the API and change without notice. This package holds what reads, writes and
 * administrative calls share.
 *
 * <p>Start with {@code writes.OpenWrite}, the path of one write, and {@code ShardWriter}, which
 * explains why a write takes effect at most once and never undoes a newer one. {@code
 * io.byssus.client.calls} makes the attempts.
 */
package io.byssus.client.internal;
