package io.byssus.systemtests.clients;

import io.byssus.client.ByssusClient;
import io.byssus.client.admin.NamespaceSettings;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;

/** Steps that the tests of clients share. */
final class ClientSteps {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private ClientSteps() {}

  /** Creates a namespace, its change source and further definitions, and waits until they serve. */
  static void capture(ByssusClient admin, String name, String more, String... topics) {
    admin
        .admin()
        .createNamespace(NamespaceSettings.of(name).withChangeRetention(Duration.ofHours(1)));
    admin
        .definitions()
        .apply(
            "{apiVersion: byssus/v1, kind: ChangeSource, metadata: {name: %s}, spec: {namespace: %1$s, partitions: 1}}\n"
                    .formatted(name)
                + more);
    // A signal serves only once its topic exists.
    for (String topic : topics) {
      admin
          .signals()
          .send(
              topic,
              List.of(
                  "{\"user\": \"first\", \"id\": 0, \"time\": %s}"
                      .formatted(Instant.now().toEpochMilli())));
    }
    Awaitility.await("the definitions serve")
        .atMost(TIMEOUT)
        .until(
            () -> admin.definitions().list().stream().allMatch(each -> each.serving().isPresent()));
  }

  static HttpRequest.Builder request(String url, String... headers) {
    var request = HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT);
    return headers.length == 0 ? request : request.headers(headers);
  }

  static String header(HttpResponse<?> response, String name) {
    return response.headers().firstValue(name).orElse("");
  }
}
