package io.byssus.signals.spec;

import io.byssus.definitions.Needs;
import io.byssus.files.S3Files;
import io.byssus.runtime.config.Section;
import io.byssus.snapshots.S3Reader;
import io.byssus.tables.origin.AwsSettings;
import io.byssus.tables.origin.AwsSettings.KeyFiles;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The server and credentials for a history in S3.
 *
 * @param endpoint empty for Amazon S3
 * @param keyFiles empty for the replayers' own AWS credentials
 */
public record S3Spec(String region, Optional<String> endpoint, Optional<KeyFiles> keyFiles) {
  private static final Pattern HISTORY =
      Pattern.compile(S3Files.ADDRESS.pattern() + "|" + ProtobufType.FILE.pattern());

  static List<String> readHistory(Section spec) {
    return spec.allMatching("history", HISTORY, ProtobufType.FILE_SHAPE + ", or s3://BUCKET/PATH")
        .about(
            "JSON lines or Parquet files with events that the topic no longer has. Each entry is a"
                + " file in the replayers' history directory, or an s3:// file or folder; * matches"
                + " any characters except a slash")
        .orElse(List.of());
  }

  static S3Spec read(Section spec) {
    spec.about("the server and credentials for the s3:// addresses in history");
    return new S3Spec(
        AwsSettings.region(spec).about("the bucket's region").required(),
        AwsSettings.url(spec, "endpoint", "an S3-compatible server; by default Amazon S3"),
        AwsSettings.keyFiles(spec));
  }

  /** Reports the settings of a source that do not fit its history. */
  static void check(EventSource source, Section spec) {
    long inS3 = source.history().stream().filter(one -> one.startsWith(S3Files.SCHEME)).count();
    if (inS3 == 0) {
      source.s3().ifPresent(_ -> spec.problem("s3", "needs an s3:// address in 'history'"));
      return;
    }
    if (inS3 < source.history().size()) {
      spec.problem("history", "mixes s3:// addresses and local files; upload the local files");
    }
    if (source.s3().isEmpty()) {
      spec.problem("history", "has s3:// addresses, so set 's3' to the region and credentials");
    }
    if (source.id().isEmpty()) {
      spec.problem(
          "history",
          "has s3:// addresses, so set 'id', by which an event that is also in the topic or in a"
              + " rewritten file counts once");
    }
  }

  /** The sources of one topic read the same copy of its history. */
  static List<String> refusals(List<EventSource> sources) {
    return sources.stream()
        .filter(one -> one.s3().isPresent())
        .filter(one -> sources.stream().anyMatch(other -> conflict(one, other)))
        .map(
            one ->
                "history: topic %s is read twice; set the same 'history' and 's3' for both"
                    .formatted(one.topic()))
        .distinct()
        .toList();
  }

  private static boolean conflict(EventSource one, EventSource other) {
    return one.topic().equals(other.topic())
        && !(one.history().equals(other.history()) && one.s3().equals(other.s3()));
  }

  void addNeeds(Needs needs) {
    String address = endpoint.map(Needs::addressOf).orElse("s3." + region + ".amazonaws.com:443");
    AwsSettings.addConnection(needs, address, keyFiles);
  }

  /** Reads the credentials; {@code secrets} returns the content of a secret file. */
  public S3Files open(UnaryOperator<String> secrets) {
    return new S3Files(
        new S3Reader(
            endpoint,
            region,
            keyFiles.map(files -> files.read(secrets)),
            new S3Reader.SettingNames("history", "s3.endpoint", "s3.region")));
  }
}
