package io.byssus.expressions;

/** An evaluation used up its {@link CostBudget}. */
public final class CostLimitException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  CostLimitException(String message) {
    super(message);
  }
}
