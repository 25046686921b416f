/** Namespaces of this cluster as change sources. */
package io.byssus.tables.namespace;
