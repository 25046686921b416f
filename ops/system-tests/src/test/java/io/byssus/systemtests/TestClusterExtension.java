package io.byssus.systemtests;

import io.byssus.cluster.ProcessesConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.opentest4j.TestAbortedException;

/**
 * Provides a {@link TestCluster} for the tests of one class, or the cluster that classes share. A
 * cluster starts when a test first asks for it.
 *
 * <p>The shared cluster has 3 control-plane members, 3 servers, 2 dispatchers, a replayer and 16
 * shards. Tests use their own namespaces and restart the nodes of the store that they kill. Classes
 * pass in any order, but the cluster starts only once if each has the {@code @Order} that its
 * factory method names. After a class with a failed test, the next class gets a new cluster.
 */
public final class TestClusterExtension
    implements BeforeAllCallback, AfterTestExecutionCallback, AfterAllCallback {
  /** The order of a class that registers {@link #sharedFirst()}. */
  public static final int FIRST = 1;

  /** The order of a class that registers {@link #shared()}. */
  public static final int SHARED = 2;

  /** The order of a class that registers {@link #sharedLast()}. */
  public static final int LAST = 3;

  private final String name;
  private final int shards;
  private final UnaryOperator<ProcessesConfig> shape;
  private final boolean needsUnused;
  private boolean closeAfterClass;
  private Store store;
  private TestCluster cluster;

  /** A cluster for one class. */
  public TestClusterExtension(String name, int shards, UnaryOperator<ProcessesConfig> shape) {
    this(name, shards, shape, false, true);
  }

  private TestClusterExtension(
      String name,
      int shards,
      UnaryOperator<ProcessesConfig> shape,
      boolean needsUnused,
      boolean closeAfterClass) {
    this.name = name;
    this.shards = shards;
    this.shape = shape;
    this.needsUnused = needsUnused;
    this.closeAfterClass = closeAfterClass;
  }

  /** The shared cluster, for a class that needs its log to be empty. Order: {@link #FIRST}. */
  public static TestClusterExtension sharedFirst() {
    return shared(true, false);
  }

  /** The shared cluster. Order: {@link #SHARED}. */
  public static TestClusterExtension shared() {
    return shared(false, false);
  }

  /** The shared cluster, for a class that leaves it unusable. Order: {@link #LAST}. */
  public static TestClusterExtension sharedLast() {
    return shared(false, true);
  }

  private static TestClusterExtension shared(boolean needsUnused, boolean closeAfterClass) {
    return new TestClusterExtension(
        "shared",
        16,
        config -> config.withNodes(3, 3, 2).withReplayers(1).withHttp(),
        needsUnused,
        closeAfterClass);
  }

  /** Returns the cluster, and starts it if it is not running. */
  public synchronized TestCluster cluster() {
    if (cluster == null) {
      if (needsUnused) {
        close();
      }
      cluster = store.computeIfAbsent(name, absent -> start(), TestCluster.class);
    }
    return cluster;
  }

  private TestCluster start() {
    try {
      return TestCluster.start(name, shards, shape);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while starting the cluster " + name, e);
    }
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    // The root's store closes the clusters that are left after the last test.
    store = context.getRoot().getStore(Namespace.create(TestClusterExtension.class));
  }

  @Override
  public synchronized void afterTestExecution(ExtensionContext context) {
    Throwable failure = context.getExecutionException().orElse(null);
    if (cluster != null && failure != null && !(failure instanceof TestAbortedException)) {
      cluster.failed(failure);
      closeAfterClass = true;
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    if (cluster != null && closeAfterClass) {
      close();
    }
    cluster = null;
  }

  private void close() {
    TestCluster running = store.remove(name, TestCluster.class);
    if (running != null) {
      running.close();
    }
  }
}
