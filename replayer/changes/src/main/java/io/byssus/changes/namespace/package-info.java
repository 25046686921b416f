/**
 * Captures a namespace of the cluster itself, from the changes that its shards retain. Start with
 * {@link io.byssus.changes.namespace.NamespaceStream}.
 */
package io.byssus.changes.namespace;
