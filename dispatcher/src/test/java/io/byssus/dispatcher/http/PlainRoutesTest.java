package io.byssus.dispatcher.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.byssus.dispatcher.http.HttpSocket.Response;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of HTTP and OpenAPI on the plain routes. */
@Tag("integration")
final class PlainRoutesTest {
  private static final String RECORD = "/v1/namespaces/a/records/key";
  private static final byte[] NO_BODY = {};

  @AutoClose private static HttpFixture server;

  @BeforeAll
  static void start() throws IOException {
    server = new HttpFixture(new EventStreamTest.Changes());
  }

  @Test
  void aReadReportsTheAgeOfItsReplica() throws IOException {
    String age = send("GET", RECORD + "?consistency=eventual").headers().get("x-byssus-age-ms");
    assertEquals(age, Long.toUnsignedString(Long.parseLong(age)));
  }

  @Test
  void aReadEvaluatesIfMatchBeforeIfNoneMatch() throws IOException {
    String tag = send("GET", RECORD).headers().get("etag");
    String otherHash = tag.replaceFirst("-.*", "-1\"");
    for (String verb : List.of("GET", "HEAD")) {
      assertEquals(200, send(verb, RECORD, "If-Match: *").status());
      assertEquals(200, send(verb, RECORD, "If-Match: \"x\", " + tag).status());
      assertEquals(200, send(verb, RECORD, "If-Match: \"x\"", "if-match: " + tag).status());
      assertEquals(412, send(verb, RECORD, "If-Match: " + otherHash).status());
      assertEquals(412, send(verb, RECORD, "If-Match: W/" + tag).status());
      assertEquals(412, send(verb, RECORD, "If-Match: \"x\"", "If-None-Match: *").status());
      assertEquals(304, send(verb, RECORD, "If-Match: " + tag, "If-None-Match: W/" + tag).status());
    }
  }

  @Test
  void headHasTheHeadersOfGetAndNoBody() throws IOException {
    HttpSocket socket = server.connect();
    Response head = socket.send("HEAD", RECORD, NO_BODY, "X-Request-Id: a").readHead();
    Response get = socket.send("GET", RECORD, NO_BODY, "X-Request-Id: a").read();

    assertEquals(get.headers(), head.headers());
    assertEquals("key", get.text());
  }

  @Test
  void allowListsHeadForEveryRouteThatSupportsIt() throws IOException {
    assertEquals("GET, HEAD, PUT, DELETE, POST", send("PATCH", RECORD).headers().get("allow"));
    assertEquals("GET, HEAD", send("PUT", "/v1/views/a/documents/b").headers().get("allow"));
    assertEquals("GET", send("PUT", "/v1/changes/a").headers().get("allow"));
    assertEquals(400, send("HEAD", "/v1/changes/a").status());
  }

  @Test
  void aRetryDelayIsRoundedUpToSeconds() throws IOException {
    assertEquals("1", retryAfter("OVERLOADED"));
    assertEquals("1", retryAfter("REPLICA_HALTED"));
    assertEquals("3", retryAfter("quota"));
    assertEquals("1", server.get("NO_REPLICA").headers().get("retry-after"));
    assertNull(retryAfter("INDETERMINATE"), "a write that may have been applied");
    assertNull(retryAfter("INVALID_REQUEST"));
  }

  @Test
  void everyOperationHasItsOwnId() throws IOException {
    JsonObject paths = server.send("GET", "/v1/openapi.json", NO_BODY).json();
    Set<String> ids = new HashSet<>();
    for (JsonElement item : paths.getAsJsonObject("paths").asMap().values()) {
      item.getAsJsonObject().remove("parameters");
      for (JsonElement operation : item.getAsJsonObject().asMap().values()) {
        JsonElement id = operation.getAsJsonObject().get("operationId");
        assertNotNull(id, operation::toString);
        assertTrue(ids.add(id.getAsString()), id::toString);
        assertTrue(operation.getAsJsonObject().has("responses"), id::toString);
      }
    }
    assertTrue(ids.containsAll(List.of("getRecord", "getRecordByQuery")), ids::toString);
  }

  private static String retryAfter(String namespace) throws IOException {
    return send("GET", "/v1/namespaces/" + namespace + "/records/a").headers().get("retry-after");
  }

  private static Response send(String verb, String path, String... headers) throws IOException {
    try (HttpSocket socket = server.connect()) {
      return socket.send(verb, path, NO_BODY, headers).readHead();
    }
  }
}
