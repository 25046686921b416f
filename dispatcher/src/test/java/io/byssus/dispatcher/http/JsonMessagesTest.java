package io.byssus.dispatcher.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.WriteBatchRequest;
import io.byssus.testkit.RandomRuns;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonMessagesTest {
  private static final Message EMPTY = WriteBatchRequest.getDefaultInstance();

  private static String refusal(ByteString json) {
    ByssusException e = assertThrows(ByssusException.class, () -> JsonMessages.parse(json, EMPTY));
    assertEquals(ErrorCode.INVALID_REQUEST, e.code());
    return e.getMessage();
  }

  private static void assertRefused(String json, String start) {
    String message = refusal(ByteString.copyFromUtf8(json));
    assertTrue(message.startsWith(start), message);
  }

  private static WriteBatchRequest batch(int operations, int valueBytes) {
    WriteBatchRequest.Builder batch = WriteBatchRequest.newBuilder().setNamespace("東京 <b> 😀");
    for (int i = 0; i < operations; i++) {
      batch
          .addOperationsBuilder()
          .setSortKey(ByteString.copyFromUtf8("key " + i))
          .setVersion(-1)
          .setPut(ByteString.copyFrom(new byte[valueBytes]));
    }
    return batch.build();
  }

  @Test
  void theLargestBatchFitsTheLimitsAndIsUnchanged() {
    int count = Limits.MAX_BATCH_OPERATIONS;
    WriteBatchRequest batch = batch(count, Limits.MAX_BATCH_BYTES / count);

    ByteString json = JsonMessages.print(batch);

    assertTrue(json.size() < HttpConnection.MAX_BODY_BYTES);
    assertEquals(batch, JsonMessages.parse(json, EMPTY));
    assertEquals(EMPTY, JsonMessages.parse(ByteString.EMPTY, EMPTY));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [] | request must be a JSON object
          {namespace: 'a'} | request is not valid JSON at $.
          {"namespace": "a"} {} | request is not valid JSON
          {"operations": [{}, | request is not valid JSON at $.operations[1]
          {"namespace": "\\ud800"} | request has an unpaired surrogate at $.namespace
          {"namespce": "a"} | namespce is not a field of WriteBatchRequest, which has the fields [namespace, partitionKey,
          {"operations": [{}, {"condtion": {}}]} | operations[1].condtion is not a field of WriteOperation
          {"partition_key": "not base64!"} | partition_key must be a string in Base64
          {"options": {"acknowledgement": "SOON"}} | options.acknowledgement must be one of [ACKNOWLEDGEMENT_UNSPECIFIED, LOGGED, APPLIED]
          {"options": {"namespaceId": -1}} | options.namespaceId must be a number of the type uint32
          {"partitionKey": 1234} | partitionKey must be a string in Base64
          {"operations": [{"put": true}]} | operations[0].put must be a string in Base64
          {"operations": [{"put": ["QQ=="]}]} | operations[0].put must be a string in Base64
          {"operations": [{"version": [5]}]} | operations[0].version must be a number
          {"operations": [{"condition": {}, "condition": null}]} | request repeats the name at $.operations[0].condition
          {"options": 3} | options must be an object
          {"operations": [null]} | operations must be an array, each item an object
          {"operations": [{"put": "", "remove": {}}]} | request is invalid: Cannot set field byssus.kv.v1.WriteOperation.remove
          """)
  void anErrorNamesTheField(String json, String start) {
    assertRefused(json, start);
  }

  @Test
  void encodingNestingAndTheNumberOfValuesAreLimited() {
    assertEquals("request is not valid UTF-8", refusal(ByteString.fromHex("7bff7d")));
    assertRefused("{\"a\":" + "[".repeat(100_000), "request must have at most 32 levels");
    assertRefused("{\"a\":" + "[".repeat(31) + "]".repeat(31) + "}", "a is not a field");
    assertRefused("{\"a\":[" + "0,".repeat(99_998) + "0]}", "request must have at most 100000");
    assertRefused("{\"a\":[" + "0,".repeat(99_997) + "0]}", "a is not a field");
  }

  @Test
  void aHugeNumberIsRefusedWithoutBeingExpanded() {
    for (String number : List.of("1e536870000", "1e-536870000", "9".repeat(100_000))) {
      for (String json :
          List.of(
              "{\"operations\": [{\"version\": \"N\"}]}",
              "{\"options\": {\"namespaceId\": \"N\"}}",
              "{\"options\": {\"acknowledgement\": \"N\"}}",
              "{\"options\": {\"stamp\": {\"acceptUntilMs\": \"N\"}}}")) {
        assertTimeoutPreemptively(
            Duration.ofSeconds(10), () -> assertRefused(json.replace("N\"", number + "\""), "op"));
      }
    }
  }

  @Test
  @Tag("random")
  void damagedJsonIsParsedOrRefusedAsInvalid() {
    String valid = JsonMessages.print(batch(2, 2)).toStringUtf8();
    List<String> parts =
        List.of(
            "", "{", "}", "[", "]", "\"", ":", ",", "\\", "null", "-1", "1e9", "{}", "[]", "true");
    RandomRuns.of("damaged JSON", 4, 200)
        .run(
            seed -> {
              RandomGenerator random = seed.random();
              for (int i = 0; i < 200; i++) {
                int from = random.nextInt(valid.length());
                StringBuilder json = new StringBuilder(valid);
                json.replace(
                    from, from + random.nextInt(12), parts.get(random.nextInt(parts.size())));
                try {
                  JsonMessages.parse(ByteString.copyFromUtf8(json.toString()), EMPTY);
                } catch (ByssusException e) {
                  assertEquals(ErrorCode.INVALID_REQUEST, e.code(), json.toString());
                }
              }
            });
  }
}
