/**
 * Closes the runs of idle generations, and starts them again when they have work. {@link
 * io.byssus.replayer.sleep.IdleCheck} decides when a generation may sleep, and {@link
 * io.byssus.replayer.sleep.Sleepers} when it must wake. Decision 0105 has the reasons.
 */
package io.byssus.replayer.sleep;
