/**
 * What a process may take of the namespaces that have a quota: its share of the limit, as the
 * control plane sets it, divided fairly among callers, and the counts of their requests.
 */
package io.byssus.runtime.quotas;
