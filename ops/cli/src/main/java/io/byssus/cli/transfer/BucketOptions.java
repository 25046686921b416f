package io.byssus.cli.transfer;

import io.byssus.files.S3Files;
import io.byssus.model.ByssusException;
import io.byssus.model.FieldProblem;
import io.byssus.snapshots.S3Reader;
import io.byssus.snapshots.StoreConfig;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The server and the loader's own credentials for an input in S3. */
final class BucketOptions {
  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      description = "For an s3:// input: an S3-compatible server. Default: Amazon S3")
  private String endpoint;

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      description =
          "For an s3:// input: the bucket's region. Default: us-east-1 with --s3-endpoint, else the"
              + " AWS SDK's default")
  private String region;

  @Option(
      names = "--s3-credentials-file",
      paramLabel = "FILE",
      description =
          "For an s3:// input: a file in the AWS shared-credentials format. Default: the AWS SDK's"
              + " default credentials chain")
  private Path credentialsFile;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /**
   * Returns the store of an input, or empty if the input is not in S3.
   *
   * @throws ParameterException if a value is malformed, or an option does not apply to the input
   */
  Optional<S3Files> open(String input) {
    if (!input.matches("(?s)s3[an]?://.*")) {
      if (endpoint != null || region != null || credentialsFile != null) {
        throw usage("--s3-endpoint, --s3-region and --s3-credentials-file require an s3:// input");
      }
      return Optional.empty();
    }
    if (!S3Files.ADDRESS.matcher(input).matches()) {
      throw usage("the input must have the form s3://BUCKET/PATH, without empty or dot segments");
    }
    try {
      var config =
          new StoreConfig(
              input.replaceFirst("(s3://[^/]+).*", "$1"),
              Optional.ofNullable(endpoint),
              Optional.ofNullable(region),
              Optional.ofNullable(credentialsFile),
              Long.MAX_VALUE);
      var names = new S3Reader.SettingNames("the address", "--s3-endpoint", "--s3-region");
      return Optional.of(new S3Files(new S3Reader(config, names)));
    } catch (ByssusException e) {
      FieldProblem first = e.problems().get(0);
      throw usage("--s3-" + first.field() + " " + first.problem());
    }
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
