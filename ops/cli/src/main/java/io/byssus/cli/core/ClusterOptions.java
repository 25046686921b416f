package io.byssus.cli.core;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.model.ByssusException;
import io.byssus.model.CallerNames;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.config.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** How a command reaches the cluster. A subclass declares the option for the token file. */
public abstract class ClusterOptions {
  private static final String TLS_HELP =
      "Connect with TLS, using the directory's ca.crt, and its tls.crt and tls.key if present."
          + " 'system' trusts the system's authorities.";

  /** The help text of the option for the token file. */
  protected static final String TOKEN_FILE_HELP =
      "Log in to the cluster with the token in this file, reread on each use. Requires TLS.";

  private static final HostPort DEFAULT_ENDPOINT = new HostPort("127.0.0.1", 7400);

  @Option(
      names = "--endpoint",
      paramLabel = "HOST:PORT",
      split = ",",
      converter = EndpointText.class,
      description =
          "Comma-separated dispatcher addresses. If given, no context is used. Default:"
              + " $BYSSUS_ENDPOINT, else the context's, else 127.0.0.1:7400")
  private List<HostPort> endpoints;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description =
          "The context (saved addresses and credentials) to use. Default: $BYSSUS_CONTEXT, else the"
              + " current context")
  private String contextName;

  @Option(names = "--tls", paramLabel = "DIR", description = TLS_HELP)
  private String tls;

  @Option(
      names = "--caller-name",
      paramLabel = "NAME",
      description =
          "The caller's name for quotas, if no token or certificate is used. Default:"
              + " $BYSSUS_CALLER_NAME, else anonymous")
  private String callerName;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description = "The request timeout, as in 500ms, 5s or 2m. Default: ${DEFAULT-VALUE}")
  private Duration timeout;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  private ClusterContext target;
  private ByssusClientBuilder builder;

  /**
   * A client with these settings.
   *
   * @throws ByssusException NO_REPLICA immediately if no process listens at any of the addresses
   */
  public ByssusClient open() {
    return open(ErrorCode.NO_REPLICA, "");
  }

  /**
   * The same for a write.
   *
   * @throws ByssusException LOG_UNAVAILABLE, which promises that nothing was written
   */
  public ByssusClient openToWrite() {
    return open(ErrorCode.LOG_UNAVAILABLE, "not written: ");
  }

  /** The file with the cluster's token, if the command line names one. */
  protected abstract Optional<Path> tokenFile();

  /** Whether the command connects with TLS. */
  public boolean usesTls() {
    return select().tls().isPresent();
  }

  private ByssusClient open(ErrorCode unreachable, String consequence) {
    if (timeout.isZero()) {
      throw usage("--timeout must be above 0");
    }
    if (builder == null) {
      // Once only, because the token file may be a pipe.
      target = select();
      builder = named(target.client());
    }
    try {
      Optional<String> problem = EndpointProbe.problem(target.endpoints(), timeout);
      if (problem.isPresent()) {
        throw new ByssusException(
            unreachable, consequence + "cannot reach " + problem.get() + nextStep());
      }
    } catch (InterruptedException e) {
      // The client is interrupted in its turn, and says so.
      Thread.currentThread().interrupt();
    }
    return builder
        .readDeadline(timeout)
        .writeDeadline(timeout)
        .adminDeadline(timeout)
        .userAgent("byssus-cli")
        .onWarning(warning -> spec.commandLine().getErr().println("warning: " + warning))
        .build();
  }

  private ByssusClientBuilder named(ByssusClientBuilder client) {
    Optional<String> name =
        Optional.ofNullable(callerName).or(() -> ContextFile.variable("BYSSUS_CALLER_NAME"));
    Optional<String> problem = name.flatMap(CallerNames::problem);
    if (problem.isPresent()) {
      throw usage((callerName == null ? "BYSSUS_CALLER_NAME " : "--caller-name ") + problem.get());
    }
    return name.map(client::callerName).orElse(client);
  }

  private String nextStep() {
    return contextName == null
        ? "; start a local cluster with 'byssus local', or set another address with --endpoint"
        : " of context '" + contextName + "'; start that cluster, or see 'byssus context list'";
  }

  /** Options take precedence over variables, and variables over the current context. */
  public ClusterContext select() {
    if (endpoints != null && contextName != null) {
      throw usage("give either --endpoint or --context, because a context has its own addresses");
    }
    if (endpoints == null && contextName == null) {
      contextName = ContextFile.variable("BYSSUS_CONTEXT").orElse(null);
      endpoints = ContextFile.variable("BYSSUS_ENDPOINT").map(this::parse).orElse(null);
      if (endpoints != null && contextName != null) {
        throw usage("BYSSUS_ENDPOINT and BYSSUS_CONTEXT are both set; unset one of them");
      }
    }
    if (endpoints != null) {
      return at(endpoints);
    }
    ContextFile file = ContextFile.ofUser();
    if (contextName == null) {
      contextName = file.read().current().orElse(null);
    }
    return contextName == null ? at(List.of(DEFAULT_ENDPOINT)) : override(file.get(contextName));
  }

  private ClusterContext at(List<HostPort> addresses) {
    return new ClusterContext(addresses, Optional.ofNullable(tls), tokenFile());
  }

  /** {@code --tls} also discards the context's token, which would override its certificate. */
  private ClusterContext override(ClusterContext context) {
    return tls != null
        ? at(context.endpoints())
        : new ClusterContext(
            context.endpoints(), context.tls(), tokenFile().or(context::tokenFile));
  }

  private List<HostPort> parse(String variable) {
    try {
      return Arrays.stream(variable.split(",")).map(new EndpointText()::convert).toList();
    } catch (TypeConversionException e) {
      throw usage("Invalid value of BYSSUS_ENDPOINT: " + e.getMessage());
    }
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
