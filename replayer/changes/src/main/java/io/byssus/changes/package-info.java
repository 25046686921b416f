/** Change data capture: databases in, namespaces and caches out. Replayers find it here. */
package io.byssus.changes;
