/** Copies events from files, and inherited results, before a generation runs. */
package io.byssus.signals.history;
