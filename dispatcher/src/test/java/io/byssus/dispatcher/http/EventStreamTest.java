package io.byssus.dispatcher.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.byssus.dispatcher.http.HttpSocket.Response;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.changes.v1.Change;
import io.byssus.proto.changes.v1.ChangeServiceGrpc.ChangeServiceImplBase;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Server-sent events, as bytes on a socket. */
@Tag("integration")
final class EventStreamTest {
  @AutoClose private static HttpFixture server;

  @BeforeAll
  static void start() throws IOException {
    server = new HttpFixture(new Changes());
  }

  @Test
  void everyEventHasDataAndTheLatestCursor() throws IOException {
    assertEquals(
        List.of("heartbeat c1 changes=0", "message c2 changes=1", "failure c2 unavailable"),
        events("orders?start=latest"));
  }

  @Test
  void aStreamThatFailsAtOnceRepeatsTheCursorOfTheRequest() throws IOException {
    assertEquals(List.of("failure b unavailable"), events("down?cursor=a", "Last-Event-ID: b"));
    assertEquals(List.of("failure a unavailable"), events("down?cursor=a"));
    assertEquals(List.of("failure null unavailable"), events("down"));
  }

  @Test
  void aCursorWithLineBreaksIsNotRepeated() throws IOException {
    assertEquals(List.of("failure null unavailable"), events("down?cursor=a%0A%0Adata:b"));
  }

  @Test
  void aScriptThatSelectsDataLinesSeesNoHeartbeat() throws IOException {
    String first =
        get("orders").text().lines().filter(line -> line.startsWith("data: ")).toList().get(0);
    assertTrue(first.contains("\"after\":{\"id\":1}"), first);
  }

  private static Response get(String path, String... headers) throws IOException {
    Response response = server.send("GET", "/v1/changes/" + path, new byte[0], headers);
    assertEquals(200, response.status(), response.text());
    return response;
  }

  /** The name, the id and a summary of each event. No field is carried over to the next event. */
  private static List<String> events(String path, String... headers) throws IOException {
    return Splitter.on("\n\n")
        .omitEmptyStrings()
        .splitToStream(get(path, headers).text())
        .map(EventStreamTest::describe)
        .toList();
  }

  private static String describe(String event) {
    Map<String, String> fields = new HashMap<>(Map.of("event", "message"));
    event.lines().map(line -> line.split(": ?", 2)).forEach(pair -> fields.put(pair[0], pair[1]));
    assertTrue(fields.containsKey("data"), event);
    JsonObject data = JsonParser.parseString(fields.get("data")).getAsJsonObject();
    return "%s %s %s"
        .formatted(
            fields.get("event"),
            fields.get("id"),
            data.has("code")
                ? data.get("code").getAsString()
                : "changes=" + data.getAsJsonArray("changes").size());
  }

  /** Sends its starting position and one change, unless the source is "down", and then fails. */
  static final class Changes extends ChangeServiceImplBase {
    @Override
    public void subscribe(SubscribeRequest request, StreamObserver<SubscribeResponse> caller) {
      if (!request.getSource().equals("down")) {
        caller.onNext(SubscribeResponse.newBuilder().setCursor("c1").build());
        caller.onNext(
            SubscribeResponse.newBuilder()
                .setCursor("c2")
                .addChanges(Change.newBuilder().setAfter("{\"id\": 1}"))
                .build());
      }
      throw new ByssusException(ErrorCode.NO_REPLICA, "no replayer is running");
    }
  }
}
