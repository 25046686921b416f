package io.byssus.client;

import io.byssus.client.calls.Calls;
import io.byssus.client.calls.ClientSecurity;
import io.byssus.client.calls.Durations;
import io.byssus.client.internal.RequestIds;
import io.byssus.client.internal.WarningLog;
import io.byssus.clustermap.tls.TokenFile;
import io.byssus.model.CallerNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Says how a {@link ByssusClient} works. Not for use by several threads at once. */
public final class ByssusClientBuilder {
  List<String> endpoints = List.of();
  Duration readDeadline = Duration.ofSeconds(5);
  Duration writeDeadline = Duration.ofSeconds(10);
  Duration adminDeadline = Duration.ofSeconds(30);
  Duration closeTimeout = Duration.ofSeconds(10);
  Consistency consistency = Consistency.OF_NAMESPACE;
  Acknowledgement acknowledgement = Acknowledgement.LOGGED;
  Criticality criticality = Criticality.DEFAULT;
  RetryPolicy retryPolicy = RetryPolicy.defaults();
  ConnectionOptions connectionOptions = ConnectionOptions.defaults();
  String userAgent = "";
  Supplier<String> requestIds = RequestIds.random();
  Executor callbackExecutor = Calls.commonPool();
  Consumer<String> warnings = new WarningLog();
  boolean directReads;
  int maxOpenWrites = 10_000;
  long maxOpenWriteBytes = 64L * 1024 * 1024;
  private String callerName = "";
  private boolean tls;
  private Optional<Path> tlsDirectory = Optional.empty();
  private Optional<Supplier<String>> token = Optional.empty();

  ByssusClientBuilder() {}

  /**
   * The dispatchers, each {@code host:port}: one or more. Calls go to all in turn, and to another
   * where one fails.
   */
  public ByssusClientBuilder endpoints(String... hostsAndPorts) {
    return endpoints(Arrays.asList(hostsAndPorts));
  }

  /** As {@link #endpoints(String...)}. */
  public ByssusClientBuilder endpoints(Collection<String> hostsAndPorts) {
    this.endpoints = new ArrayList<>(hostsAndPorts);
    return this;
  }

  /**
   * Connects with TLS, and trusts the authorities in the directory's {@code ca.crt}. If the
   * directory also contains {@code tls.crt} and {@code tls.key}, the client identifies itself with
   * that certificate. The files can be replaced while the client runs. Default: plaintext.
   */
  public ByssusClientBuilder tls(Path directory) {
    this.tlsDirectory = Optional.of(directory);
    this.tls = true;
    return this;
  }

  /** Connects with TLS, and trusts the JVM's authorities. The client has no certificate. */
  public ByssusClientBuilder tls() {
    this.tlsDirectory = Optional.empty();
    this.tls = true;
    return this;
  }

  /**
   * Identifies the client with an API token or an OIDC token, which takes precedence over a
   * certificate. Requires {@link #tls(Path)} or {@link #tls()}.
   *
   * <p>The supplier runs on a thread of its own, and may block for up to 30 s. The client calls it
   * for the first request, at most every 30 s in the background, and whenever the cluster rejects
   * the token; a rejected call or stream is then resumed once. If the supplier throws, the client
   * keeps a token that has not been rejected. Without one, calls fail with the code {@code
   * UNAUTHENTICATED} and the exception's class, but not its message, which might contain a token.
   */
  public ByssusClientBuilder token(Supplier<String> supplier) {
    this.token = Optional.of(supplier);
    return this;
  }

  /** As {@link #token(Supplier)}, with a token that is read from a file, which can be replaced. */
  public ByssusClientBuilder tokenFile(Path file) {
    return token(new TokenFile(Objects.requireNonNull(file)));
  }

  /**
   * Sets the name under which quotas and traffic reports count this client, such as the name of its
   * service. Clients with the same name are one caller, and so are all clients without one. The
   * cluster ignores the name of a client that has a token or a certificate.
   *
   * @param name 1 to 64 of A-Z, a-z, 0-9 and . _ -
   * @throws IllegalArgumentException if the name is invalid
   */
  public ByssusClientBuilder callerName(String name) {
    Optional<String> problem = CallerNames.problem(name);
    if (problem.isPresent()) {
      throw new IllegalArgumentException("a caller name " + problem.get() + "; got '" + name + "'");
    }
    this.callerName = name;
    return this;
  }

  /** How long reads may take unless their options say otherwise; default 5 s. */
  public ByssusClientBuilder readDeadline(Duration deadline) {
    this.readDeadline = Durations.requirePositive(deadline);
    return this;
  }

  /**
   * How long writes may take unless their options say otherwise; default 10 s. A {@link
   * StreamedWriter} extends this time for writes that wait while its other writes succeed.
   */
  public ByssusClientBuilder writeDeadline(Duration deadline) {
    this.writeDeadline = Durations.requirePositive(deadline);
    return this;
  }

  /** How long administrative calls may take; default 30 s. */
  public ByssusClientBuilder adminDeadline(Duration deadline) {
    this.adminDeadline = Durations.requirePositive(deadline);
    return this;
  }

  /** How long {@link ByssusClient#close()} waits for open calls; zero: not at all; default 10 s. */
  public ByssusClientBuilder closeTimeout(Duration timeout) {
    this.closeTimeout = Durations.requireNotNegative(timeout);
    return this;
  }

  /**
   * How strong reads are unless their options say otherwise; default: as the namespace is declared,
   * which is {@link Consistency#SESSION} unless it was created with another level.
   */
  public ByssusClientBuilder consistency(Consistency level) {
    this.consistency = Objects.requireNonNull(level);
    return this;
  }

  /** When writes are answered unless their options say otherwise; default LOGGED. */
  public ByssusClientBuilder acknowledgement(Acknowledgement moment) {
    this.acknowledgement = Objects.requireNonNull(moment);
    return this;
  }

  /**
   * Whether reads go straight to the servers, which saves a hop; default false. The client then
   * follows the shard map at its dispatchers, and keeps a connection to each server. A read that a
   * server cannot answer goes to a dispatcher. Promises are the same. With security, direct reads
   * need the permission {@code read cluster}; without it, all reads go to dispatchers.
   */
  public ByssusClientBuilder directReads(boolean direct) {
    this.directReads = direct;
    return this;
  }

  /** How critical calls are unless their options say otherwise; default DEFAULT. */
  public ByssusClientBuilder criticality(Criticality calls) {
    this.criticality = Objects.requireNonNull(calls);
    return this;
  }

  /** How calls are repeated; default {@link RetryPolicy#defaults()}. */
  public ByssusClientBuilder retryPolicy(RetryPolicy policy) {
    this.retryPolicy = Objects.requireNonNull(policy);
    return this;
  }

  /** How connections are kept; default {@link ConnectionOptions#defaults()}. */
  public ByssusClientBuilder connectionOptions(ConnectionOptions options) {
    this.connectionOptions = Objects.requireNonNull(options);
    return this;
  }

  /** What stands before the SDK's own name in the user agent that dispatchers see. */
  public ByssusClientBuilder userAgent(String name) {
    this.userAgent = Objects.requireNonNull(name);
    return this;
  }

  /**
   * Where request ids come from: asked once per call, on the calling thread, so that the id of a
   * trace can be passed on. 1 to 64 of A-Z, a-z, 0-9 and . _ : / -; the same in every retry of the
   * call, in every log line about it and in the message of its exception. Default: random.
   */
  public ByssusClientBuilder requestIds(Supplier<String> ids) {
    this.requestIds = Objects.requireNonNull(ids);
    return this;
  }

  /**
   * Where futures are completed, and with that the code that depends on them is run, and where
   * {@link WriteListener}s are told; default: the common pool, which also takes over where the
   * executor takes no more tasks. Must not be an executor that runs tasks on the caller's own
   * thread where that code may block.
   */
  public ByssusClientBuilder callbackExecutor(Executor executor) {
    this.callbackExecutor = Objects.requireNonNull(executor);
    return this;
  }

  /**
   * Receives the cluster's warnings about valid requests, such as a subscription to a table that is
   * not captured. It runs on the thread that makes the call or reads the subscription. Default: the
   * warnings are logged.
   */
  public ByssusClientBuilder onWarning(Consumer<String> listener) {
    this.warnings = Objects.requireNonNull(listener);
    return this;
  }

  /**
   * How many writes to one namespace may be open at once, waiting ones included: at most {@code
   * count} (default 10,000) with at most {@code bytes} of keys and values (default 64 MiB; one
   * larger write is let through alone). Beyond, a blocking write waits within its deadline, and an
   * asynchronous one fails at once with {@link NotWrittenException} and code OVERLOADED. Writes to
   * other namespaces count half, so a throttled namespace leaves room for them, and the client
   * holds at most twice these limits.
   */
  public ByssusClientBuilder maxOpenWrites(int count, long bytes) {
    if (count < 1 || bytes < 1) {
      throw new IllegalArgumentException(
          "maxOpenWrites: count and bytes must be at least 1, got " + count + " and " + bytes);
    }
    this.maxOpenWrites = count;
    this.maxOpenWriteBytes = bytes;
    return this;
  }

  /**
   * Makes the client. Does not connect: the first call does.
   *
   * @throws IllegalArgumentException if there is no endpoint, or one that is not host:port; if the
   *     TLS directory's files are missing or invalid; or if a token is set without TLS
   */
  public ByssusClient build() {
    return new ByssusClient(this);
  }

  ClientSecurity security(LongSupplier nanoTime) {
    if (!tls && token.isPresent()) {
      throw new IllegalArgumentException(
          "a token is never sent without TLS; call tls(directory) or tls() as well");
    }
    ClientSecurity security =
        tls
            ? ClientSecurity.tls(endpoints, tlsDirectory, token, nanoTime)
            : ClientSecurity.plaintext(endpoints);
    return security.named(callerName);
  }
}
