package io.byssus.runtime;

import io.byssus.runtime.config.Section;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@code security} section of a process's configuration.
 *
 * @param directory contains the process's certificates
 * @param mode never {@link SecurityMode#OFF}, which is the absence of this section
 * @param metricsTls whether {@code /metrics} and {@code /healthz} are served over TLS
 */
public record SecurityConfig(Path directory, SecurityMode mode, boolean metricsTls) {
  static SecurityConfig read(Section section) {
    Map<String, SecurityMode> modes = new LinkedHashMap<>();
    List.of(SecurityMode.PREPARE, SecurityMode.PERMISSIVE, SecurityMode.ENFORCE)
        .forEach(mode -> modes.put(mode.text(), mode));
    return new SecurityConfig(
        section
            .path("directory")
            .about(
                "the directory with this process's ca.crt, tls.crt and tls.key, and an optional"
                    + " deny list named 'denied'; changed files are reloaded")
            .required(),
        section
            .<SecurityMode>oneOf("mode", modes)
            .about(
                "enforce requires TLS and permissions; to secure a running cluster, use prepare,"
                    + " then permissive, then enforce")
            .orElse(SecurityMode.ENFORCE),
        section
            .flag("metrics-tls")
            .about("serves /metrics and /healthz over TLS, without authentication")
            .orElse(false));
  }
}
