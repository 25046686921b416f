/**
 * Keeps one definition from ending its replayer's process again and again. Start with {@link
 * io.byssus.replayer.guard.ProcessGuard}; decision 0105 has the reasons.
 */
package io.byssus.replayer.guard;
