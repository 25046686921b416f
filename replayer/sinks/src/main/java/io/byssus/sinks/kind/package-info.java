/** The definition kind {@code Sink}, with the list of its targets. */
package io.byssus.sinks.kind;
