package io.byssus.mergequeue.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.hash.Hashing;
import io.byssus.mergequeue.state.ChangeFields;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;

/** A webhook delivery that may concern the queue. */
sealed interface Webhook {
  /** The repository, as {@code owner/name}. */
  String repository();

  /**
   * A change to a pull request.
   *
   * @param sender the user who made the change
   * @param addedLabel the label that was added; empty for other changes
   * @param request the pull request after the change
   */
  record OfPullRequest(String repository, String sender, String addedLabel, PullRequest request)
      implements Webhook {}

  /** A completed check run. */
  record OfCheckRun(String repository, String commit, String name) implements Webhook {}

  /**
   * Whether a body was sent by somebody who knows the secret.
   *
   * @param signature the header {@code X-Hub-Signature-256}
   */
  static boolean isSigned(byte[] body, String signature, String secret) {
    String expected =
        "sha256=" + Hashing.hmacSha256(secret.getBytes(StandardCharsets.UTF_8)).hashBytes(body);
    // Takes as long for every wrong one.
    return signature != null
        && MessageDigest.isEqual(
            expected.getBytes(StandardCharsets.UTF_8), signature.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Reads a delivery in either of GitHub's content types; empty if it is of no interest.
   *
   * @param type the header {@code X-GitHub-Event}
   * @throws IOException if the body is not JSON
   */
  static Optional<Webhook> read(String type, byte[] body) throws IOException {
    String text = new String(body, StandardCharsets.UTF_8);
    if (text.startsWith("payload=")) {
      text = URLDecoder.decode(text.substring("payload=".length()), StandardCharsets.UTF_8);
    }
    JsonNode event = JsonMapper.builder().build().readTree(text);
    String repository = event.path("repository").path("full_name").asText();
    String action = event.path("action").asText();
    if ("pull_request".equals(type) && event.has("pull_request")) {
      return Optional.of(
          new OfPullRequest(
              repository,
              event.path("sender").path("login").asText(),
              action.equals("labeled") ? event.path("label").path("name").asText() : "",
              PullRequest.read(event.path("pull_request"))));
    }
    JsonNode run = event.path("check_run");
    String commit = run.path("head_sha").asText();
    if ("check_run".equals(type) && action.equals("completed") && ChangeFields.isCommit(commit)) {
      return Optional.of(new OfCheckRun(repository, commit, run.path("name").asText()));
    }
    return Optional.empty();
  }
}
