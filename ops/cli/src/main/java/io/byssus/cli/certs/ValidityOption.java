package io.byssus.cli.certs;

import io.byssus.cli.core.DurationConverter;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.certs.CertificateTree;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The validity of the certificates that a command writes. */
final class ValidityOption {
  @Option(
      names = "--valid-for",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "The validity of new certificates, as in 12h or 90d. Default: 365d; a renewed certificate"
              + " keeps its previous lifetime")
  private Optional<Duration> validity = Optional.empty();

  Duration get() {
    return given().orElse(CertificateTree.DEFAULT_VALIDITY);
  }

  Optional<Duration> given() {
    if (validity.filter(Duration::isZero).isPresent()) {
      throw new ByssusException(ErrorCode.INVALID_REQUEST, "--valid-for must be above 0");
    }
    return validity;
  }
}
