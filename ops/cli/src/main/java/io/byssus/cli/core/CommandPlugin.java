package io.byssus.cli.core;

/**
 * Adds a top-level command to {@code byssus}. An implementation is listed in {@code
 * META-INF/services}.
 */
public interface CommandPlugin {
  /** Creates the picocli command. */
  Object command();
}
