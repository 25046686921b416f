package io.byssus.sinks.opensearch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.tables.LargeValues;
import io.byssus.tables.TableRecord.TooLarge;
import org.junit.jupiter.api.Test;

class SearchDocumentTest {
  private static String indexed(String row) {
    String json =
        row.replace('\'', '"')
            .replace("ERROR", LargeValues.ERROR.toJson())
            .replace("MARKER", TooLarge.marker(2_000_000).toStringUtf8());
    return SearchDocument.of(ByteString.copyFromUtf8(json)).toStringUtf8().replace('"', '\'');
  }

  @Test
  void aRowWithoutErrorValuesIsUnchanged() {
    assertEquals("{'a': 1.10,'byssus_error':null}", indexed("{'a': 1.10,'byssus_error':null}"));
  }

  @Test
  void errorValuesAreNullAndListedByTheirPaths() {
    assertEquals(
        "{'n':1.10,'scan':null,'items':[{'a':null,'b':'é'},{'a':null},null],'one':null,"
            + "'byssus_unreadable':['scan','items.a','items','one']}",
        indexed(
            "{'n':1.10,'scan':ERROR,'items':[{'a':ERROR,'b':'é'},{'a':ERROR},ERROR],"
                + "'one':MARKER}"));
  }

  @Test
  void aRowThatIsAnErrorValueHasNoFields() {
    assertEquals("{'byssus_unreadable':['*']}", indexed("ERROR"));
    assertEquals("{'byssus_unreadable':['*']}", indexed("MARKER"));
  }
}
