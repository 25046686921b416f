/** The sink target for namespaces of this cluster. */
package io.byssus.sinks.namespaces;
