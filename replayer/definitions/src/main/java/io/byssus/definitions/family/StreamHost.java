package io.byssus.definitions.family;

import io.byssus.model.ByssusException;

/** Serves streams that do not end by themselves. */
public interface StreamHost {
  /** Ends the open streams with an error, without blocking. New streams are still accepted. */
  void endStreams(ByssusException reason);
}
