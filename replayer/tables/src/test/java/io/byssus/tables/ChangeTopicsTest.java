package io.byssus.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ChangeTopicsTest {
  private final ChangeTopics topics = ChangeTopics.of("byssus", "shop", 12);

  @Test
  void aTableIsReadBackFromItsTopic() {
    assertEquals(
        "byssus.changes.shop.12.sakila.film_actor",
        topics.topic(new TableName("sakila", "film_actor")));
    Set<String> names = new HashSet<>();
    for (String name :
        List.of("a", "a.b", "a_002eb", "a_b", "Größe", "a$b\\", "a_005f002eb", "日本", "_", "-")) {
      var table = new TableName("db." + name, name);
      String topic = topics.topic(table);
      assertTrue(topic.matches("[a-zA-Z0-9._-]+"), topic);
      assertTrue(topic.matches(Pattern.quote(topics.prefix()) + "[^.]+\\.[^.]+"), topic);
      assertEquals(Optional.of(table), topics.table(topic));
      assertTrue(names.add(topic), topic);
    }
  }

  @Test
  void otherTopicsAreNoTables() {
    assertEquals(Optional.empty(), topics.table("byssus.changes.shop.1.sakila.film"));
    assertEquals(Optional.empty(), topics.table("byssus.changes.shop.12.history"));
  }

  @Test
  void aNameThatIsTooLongForKafkaIsRefused() {
    var table = new TableName("database", "é".repeat(60));
    String message =
        assertThrows(IllegalArgumentException.class, () -> topics.topic(table)).getMessage();
    assertTrue(message.contains("Kafka allows 249"), message);
  }
}
