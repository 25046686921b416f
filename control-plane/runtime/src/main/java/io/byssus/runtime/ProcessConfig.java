package io.byssus.runtime;

import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * The addresses that every process has.
 *
 * @param listen where gRPC listens
 * @param advertise where others reach it, as told to them
 * @param metrics where {@code /metrics} and {@code /healthz} are served
 * @param security absent if the process uses neither TLS nor authentication
 */
public record ProcessConfig(
    HostPort listen,
    HostPort advertise,
    HostPort metrics,
    Optional<SecurityConfig> security,
    boolean countRequests) {

  /** A process that counts requests. */
  public ProcessConfig(
      HostPort listen, HostPort advertise, HostPort metrics, Optional<SecurityConfig> security) {
    this(listen, advertise, metrics, security, true);
  }

  /**
   * Reads {@code listen}, {@code advertise} (by default the same), {@code metrics-listen} and
   * {@code insecure}. Without TLS a process listens on loopback alone, unless the file says {@code
   * insecure: true}.
   */
  public static ProcessConfig read(Section r, HostPort listenDefault, HostPort metricsDefault) {
    boolean insecure =
        r.flag("insecure")
            .about(
                "allows this process to listen on addresses other than loopback; set it only on a"
                    + " trusted network, because the ports have no encryption or authentication")
            .orElse(false);
    HostPort listen =
        r.address("listen")
            .about("the address on which this process listens for gRPC calls")
            .orElse(listenDefault);
    HostPort metrics =
        r.address("metrics-listen")
            .about("the address on which this process serves /metrics and /healthz over HTTP")
            .orElse(metricsDefault);
    Optional<SecurityConfig> security = r.optionalSection("security", SecurityConfig::read);
    boolean enforced = enforces(security);
    checkReach(r, "listen", listen, insecure || enforced);
    checkReach(r, "metrics-listen", metrics, insecure || enforced);
    var advertise =
        r.address("advertise")
            .about(
                "the address that other processes use to reach this one, by default the value"
                    + " of listen")
            .check(a -> a.port() != 0, "an address with a port");
    try {
      if (advertise.optional().isEmpty() && listen.isWildcard()) {
        r.problem(
            "advertise",
            "missing; it is required because other processes cannot connect to the listen address "
                + listen);
      }
    } catch (UnknownHostException e) {
      // Reported for the setting "listen" above.
    }
    boolean countRequests =
        r.flag("count-requests")
            .about(
                "whether a dispatcher or server counts each namespace's requests and samples their"
                    + " keys to find hot keys")
            .orElse(true);
    return new ProcessConfig(listen, advertise.orElse(listen), metrics, security, countRequests);
  }

  /** Reports a further listen address of this process if it is exposed without permission. */
  public void checkReach(Section file, String key, HostPort address) {
    checkReach(file, key, address, file.flag("insecure").orElse(false) || enforces(security));
  }

  /** Whether other machines can call a listen address of this process without credentials. */
  public boolean isUnprotected(HostPort address) throws UnknownHostException {
    return !enforces(security) && !address.isLoopback();
  }

  private static boolean enforces(Optional<SecurityConfig> security) {
    return security.filter(s -> s.mode() == SecurityMode.ENFORCE).isPresent();
  }

  private static void checkReach(Section r, String key, HostPort address, boolean insecure) {
    try {
      if (!insecure && !address.isLoopback()) {
        r.problem(
            key,
            address
                + " is reachable from other machines without encryption or authentication; set"
                + " 'insecure: true' if the network is trusted, or use 127.0.0.1");
      }
    } catch (UnknownHostException e) {
      r.problem(key, "cannot resolve the host of " + address);
    }
  }
}
