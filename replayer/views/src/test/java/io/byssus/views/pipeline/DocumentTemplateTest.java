package io.byssus.views.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.views.DocumentFunction;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.MissingRow;
import io.byssus.model.ErrorValue;
import io.byssus.tables.LargeValues;
import io.byssus.tables.TableRecord;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DocumentTemplateTest {
  private static final String ROW =
      """
      {"name":"Ada","nick":null,"paid":["0.10","-0.30","1234567890123456789.05",null],"n":[1,2]}
      """;

  @Test
  void expressionsMakeFieldsListsAndGroups() {
    assertEquals(
        """
        {"who":"Ada!","all":{"exact":"1234567890123456788.85"},"list":["Ada",2,3]}\
        """,
        write(
            Map.of(
                "who",
                "row.name + '!'",
                "all",
                Map.of("exact", "sum(row.paid)"),
                "list",
                List.of("row.name", "size(row.n)", "sum(row.n)"))));
  }

  @Test
  void anOperationOnNullIsNull() {
    var template = template(Map.of("greeting", "'Hi ' + row.nick"), Optional.empty());
    assertEquals("{\"greeting\":null}", text(template.write(row())));
    assertEquals(0, template.failures());
  }

  @Test
  void aValueThatJsonCannotRepresentIsAnErrorValue() {
    var template = template(Map.of("rates", "row.n.map(n, double(n) / 0.0)"), Optional.empty());
    assertTrue(ErrorValue.is(JsonValues.readObject(template.write(row())).get("rates")));
    assertTrue(template.problem().contains("Infinity"), template.problem());
  }

  @Test
  void aRowWithANumberOutOfRangeFailsOnlyItsOwnDocument() {
    var template = template(Map.of(), Optional.empty());
    byte[] row = "{\"score\":[1e999]}".getBytes(StandardCharsets.UTF_8);
    String document = text(template.write(JsonValues.readObject(row)));
    assertTrue(document.startsWith("{\"byssus_error\":\"DOCUMENT_FAILED\""), document);
    assertEquals(1, template.failures());
  }

  @Test
  void theFieldsOfAMarkerAreErrorValues() {
    var row = JsonValues.readObject(TableRecord.TooLarge.marker(2_000_000).toByteArray());
    assertEquals(
        Map.of("who", ErrorValue.of(row).orElseThrow().toMap()),
        JsonValues.readObject(template(Map.of("who", "row.name"), Optional.empty()).write(row)));
    DocumentFunction function = given -> Collections.singletonMap("who", given.get("name"));
    assertEquals("DOCUMENT_FAILED", apply(function, row).get("byssus_error"));
  }

  @Test
  void aClassFailsOnlyIfItReadsAnErrorValue() {
    Map<String, Object> row = row();
    row.put("scan", LargeValues.ERROR.toMap());
    assertEquals(Map.of("who", "Ada"), apply(given -> Map.of("who", given.get("name")), row));
    assertEquals(LargeValues.ERROR.toMap(), apply(given -> given, row).get("scan"));
    assertTrue(ErrorValue.is(apply(given -> Map.of("scanned", given.get("scan") != null), row)));
  }

  private static Map<String, Object> apply(DocumentFunction function, Map<String, Object> row) {
    return JsonValues.readObject(template(Map.of(), Optional.of(function)).write(row));
  }

  @Test
  void theColumnsOfAMissingRowAreNull() {
    assertEquals(
        "{\"city\":null,\"none\":true,\"row\":null}",
        write(
            Map.of(
                "city", "row.address.city",
                "none", "size(row.address) == 0",
                "row", "row.address")));
  }

  @Test
  void withoutFieldsADocumentIsTheRowWithAllThatIsJoined() {
    assertEquals(
        "{\"name\":\"Ada\",\"address\":null}",
        text(template(Map.of(), Optional.empty()).write(new LinkedHashMap<>(small()))));
  }

  @Test
  void aClassMakesTheDocumentOfARowThatItMayChange() {
    Map<String, Object> row = row();
    var template =
        template(
            Map.of(),
            Optional.of(
                given -> {
                  given.remove("paid");
                  given.put("nick", given.get("nick") == null && given.get("address") == null);
                  given.remove("address");
                  return given;
                }));
    assertEquals("{\"name\":\"Ada\",\"nick\":true,\"n\":[1,2]}", text(template.write(row)));
    assertEquals(row(), row);
  }

  @Test
  void aClassThatThrowsLeavesAMarkerWithTheReason() {
    var template =
        template(
            Map.of(),
            Optional.of(
                given -> {
                  throw new IllegalStateException("no \"nick\"");
                }));
    Map<String, Object> document = JsonValues.readObject(template.write(row()));
    assertEquals("DOCUMENT_FAILED", document.get("byssus_error"));
    assertEquals(template.problem(), document.get("reason"));
    assertTrue(template.problem().endsWith("IllegalStateException: no \"nick\""));
  }

  @Test
  void anErrorOfAClassLeavesAMarkerToo() {
    var template =
        template(
            Map.of(),
            Optional.of(
                given -> {
                  throw new AssertionError("no nick");
                }));
    assertEquals(
        "DOCUMENT_FAILED", JsonValues.readObject(template.write(row())).get("byssus_error"));
    assertTrue(template.problem().endsWith("AssertionError: no nick"));
  }

  private static DocumentTemplate template(
      Map<String, Object> document, Optional<DocumentFunction> function) {
    var root = new ViewTable("shop", "shop.orders");
    var spec =
        new ViewSpec(
            root,
            "true",
            List.of(),
            "true",
            document,
            Optional.empty(),
            1,
            List.of(),
            Optional.empty());
    var layout = new ViewLayout(List.of(), false, List.of(), Map.of(root, NumberColumns.NONE));
    return new DocumentTemplate(spec, function, layout);
  }

  private static Map<String, Object> small() {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("name", "Ada");
    row.put("address", new MissingRow(Map.of()));
    return row;
  }

  private static Map<String, Object> row() {
    Map<String, Object> row = JsonValues.readObject(ROW.getBytes(StandardCharsets.UTF_8));
    row.put("address", new MissingRow(Map.of()));
    return row;
  }

  /** Fields in any order are the same document. */
  private static String write(Map<String, Object> document) {
    Map<String, Object> ordered = new LinkedHashMap<>();
    List.of("who", "all", "list", "city", "none", "row")
        .forEach(name -> ordered.computeIfAbsent(name, document::get));
    return text(template(ordered, Optional.empty()).write(row()));
  }

  private static String text(byte[] json) {
    return new String(json, StandardCharsets.UTF_8);
  }
}
