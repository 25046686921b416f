/**
 * Turns the topic of a table into the real changes of its rows. Start at {@link
 * io.byssus.engine.tracking.RowTracker}.
 */
package io.byssus.engine.tracking;
