package io.byssus.sinks.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.tables.ControlRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The one partition of a table's topic, and the rows that it leads to. */
final class MemoryTopic {
  final int number;
  final List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
  final Map<Integer, String> table = new TreeMap<>();

  MemoryTopic(int number) {
    this.number = number;
  }

  MemoryTopic put(int id, String value) {
    table.put(id, "{\"v\":\"" + value + "\"}");
    add(key(id), ("{\"after\":" + table.get(id) + "}").getBytes(UTF_8));
    return this;
  }

  void change(Random random) {
    int id = random.nextInt(4);
    int choice = random.nextInt(10);
    if (choice < 7) {
      put(id, number + "." + records.size());
    } else if (choice < 9) {
      table.remove(id);
      add(key(id), null);
    } else {
      table.clear();
      add(ControlRecords.truncated(), ControlRecords.truncated());
    }
  }

  private static byte[] key(int id) {
    return ("{\"id\":" + id + "}").getBytes(UTF_8);
  }

  private void add(byte[] key, byte[] value) {
    records.add(new ConsumerRecord<>("table", 0, records.size(), key, value));
  }
}
