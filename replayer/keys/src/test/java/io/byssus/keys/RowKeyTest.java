package io.byssus.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowKeyTest {
  @Test
  void theFirstColumnIsThePartitionKeyAndTheOthersTheSortKey() {
    assertEquals(new RowKey("17", ""), RowKey.of(List.of("17")));
    assertEquals(new RowKey("17", "a/b~"), RowKey.of(List.of("17", "a/b~")));
    assertEquals(new RowKey("17", "a~1b~0/c"), RowKey.of(List.of("17", "a/b~", "c")));
  }

  @Test
  void anEmptyFirstColumnHasAKeyOfItsOwn() {
    assertEquals("~", RowKey.of(List.of("")).partitionKey());
    assertEquals("~~", RowKey.of(List.of("~")).partitionKey());
    assertEquals("~a", RowKey.of(List.of("~a")).partitionKey());
  }

  @Test
  void theTextsAreReadBack() {
    for (List<String> texts :
        List.of(
            List.of("17"),
            List.of(""),
            List.of("~", ""),
            List.of("1", "a/b~1"),
            List.of("1", "a/b~1~0", "", "~"))) {
      assertEquals(texts, RowKey.of(texts).columns(texts.size()));
    }
  }

  @Test
  void theSlashInATextIsNotTheOneBetweenTexts() {
    assertNotEquals(RowKey.of(List.of("1", "a/b", "c")), RowKey.of(List.of("1", "a", "b/c")));
  }

  @Test
  void thePartitionIsTheUnsignedHashModuloTheirNumber() {
    // xxhash64 of an empty text with seed 0 is ef46db3751d8e999, which is negative when signed.
    assertEquals(
        (int) Long.remainderUnsigned(0xef46db3751d8e999L, 7), RowKey.partition(new byte[0], 7));
    assertEquals(
        RowKey.partition("Zürich".getBytes(StandardCharsets.UTF_8), 7),
        new RowKey("Zürich", "x").partition(7));
  }
}
