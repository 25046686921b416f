package io.byssus.runtime.config;

/**
 * Where something stands in a text.
 *
 * @param line counted from 1; 0: nowhere
 * @param column counted from 1; 0: nowhere
 */
record Place(int line, int column) {
  static final Place NOWHERE = new Place(0, 0);
}
