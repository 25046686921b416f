package io.byssus.runtime.quotas;

/**
 * Units that fill up at a rate. What costs is admitted while the balance is above zero, and may
 * cost more than there is; then the balance is below zero until it is paid back. Not thread-safe.
 */
public final class UnitBucket {
  private double perSecond;
  private double most;
  private double balance;
  private long filledNanos;

  /** Creates a full bucket. */
  public UnitBucket(double perSecond, double most, long nowNanos) {
    this.perSecond = perSecond;
    this.most = most;
    this.balance = most;
    this.filledNanos = nowNanos;
  }

  /** Fills at another rate from now on. What is saved stays, up to the new bound. */
  void set(double newPerSecond, double newMost, long nowNanos) {
    fill(nowNanos);
    perSecond = newPerSecond;
    most = newMost;
    balance = Math.min(balance, most);
  }

  private void fill(long nowNanos) {
    balance = Math.min(most, balance + perSecond * (nowNanos - filledNanos) / 1e9);
    filledNanos = nowNanos;
  }

  /** Whether the balance is above zero. */
  public boolean hasSome(long nowNanos) {
    fill(nowNanos);
    return balance > 0;
  }

  /** Lowers the balance. */
  public void take(double units) {
    balance -= units;
  }
}
