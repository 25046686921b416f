/** The sink target for OpenSearch. */
package io.byssus.sinks.opensearch;
