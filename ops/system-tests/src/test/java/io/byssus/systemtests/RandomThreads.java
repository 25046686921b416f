package io.byssus.systemtests;

import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.testkit.Seed;
import java.util.random.RandomGenerator;

/** Chooses how the definitions of a kill run get additional threads. */
public final class RandomThreads {
  private static final int SEED_PART = 114;

  private RandomThreads() {}

  /**
   * A kill run seldom lags for long, so in two runs of three the replayers that are separate
   * processes add and remove threads regardless, every 5 to 20 seconds.
   */
  public static ProcessesConfig draw(ProcessesConfig config, Seed seed) {
    RandomGenerator random = seed.part(SEED_PART).random();
    int extra = random.nextInt(5);
    String churn = random.nextInt(3) == 0 ? "false" : String.valueOf(random.nextInt(10, 41));
    System.out.println("extra-threads: " + extra + ", thread churn: " + churn);
    return config
        .withSetting(NodeRole.REPLAYER, "extra-threads", extra)
        .withProperty(NodeRole.REPLAYER, "byssus.test.thread-churn", churn);
  }
}
