package io.byssus.signals.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.values.AggregateRow;
import io.byssus.signals.values.ItemVersion;
import io.byssus.signals.values.SessionInputs;
import io.byssus.tables.TableRecordReader;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ValuesReadTest {
  private static final long HOUR_MS = 3_600_000;

  private final ServedAggregate served =
      new ServedAggregate(
          Definitions.readStored(
              "{apiVersion: byssus/v1, kind: Aggregate, metadata: {name: a}, spec: {topic: t, over:"
                  + " [1h]}}",
              AggregateSpec.KIND));

  private void put(int table, SignalKey key, String json) {
    byte[] value = ("{\"op\":\"u\",\"after\":" + json + "}").getBytes(UTF_8);
    served.apply(table, TableRecordReader.read(key.toJson(), value));
  }

  /** One event in each millisecond from 0 on. */
  private void store(String key, int events) {
    String item = ItemVersion.ofEvent(0, "", new SessionInputs(List.of(""))).toJson();
    for (int n = 0; n < events; n++) {
      put(1, SignalKey.of(key, n, ""), item);
    }
    put(
        0,
        new SignalKey(key, ""),
        new AggregateRow("{\"count_1h\":" + events + "}", HOUR_MS + 1).toJson());
  }

  private List<String> read(long timeMs) {
    return served.values(List.of("limit", "above", "absent"), timeMs).stream()
        .map(one -> one.getValues().replaceAll(".*:|}", "") + (one.getStale() ? " stale" : ""))
        .toList();
  }

  @Test
  void onlyAKeyWithMoreThanTenThousandItemsIsEverStale() {
    store("limit", ValuesRead.MAX_ITEMS);
    store("above", ValuesRead.MAX_ITEMS + 5);

    assertEquals(List.of("10000", "10005", "0"), read(HOUR_MS));
    assertEquals(List.of("9999", "10005 stale", "0"), read(HOUR_MS + 1));
    assertEquals(List.of("0", "0", "0"), read(7 * 24 * HOUR_MS));
  }
}
