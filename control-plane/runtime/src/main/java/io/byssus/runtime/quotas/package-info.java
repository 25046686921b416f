/**
 * What a process may take of the namespaces that have a quota: its share of the limit, as the
 * control plane sets it, and the queue of those who wait.
 */
package io.byssus.runtime.quotas;
