package io.byssus.runtime.config;

/**
 * One thing wrong in a configuration file.
 *
 * @param line where, counted from 1; 0 where there is no line, as for a missing setting
 * @param column where in the line, counted from 1; 0 where there is no line
 * @param text what, for people
 */
public record ConfigProblem(int line, int column, String text) {
  @Override
  public String toString() {
    return line == 0 ? text : "line " + line + ": " + text;
  }
}
