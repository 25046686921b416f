/** Definitions of what is computed from the events of users. */
package io.byssus.signals.spec;
