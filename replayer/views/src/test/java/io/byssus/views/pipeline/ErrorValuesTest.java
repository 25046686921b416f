package io.byssus.views.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.expressions.JsonValues;
import io.byssus.tables.LargeValues;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a view serves if a row cannot be evaluated, and after the row is corrected. */
class ErrorValuesTest {
  private MemoryView view;

  private Affected put(String table, long id, String row) {
    String json = row.replace('\'', '"').replace("ERROR", LargeValues.ERROR.toJson());
    return view.put(table, id, JsonValues.readObject(json.getBytes(UTF_8)), 10);
  }

  /** Each error value is shown as its code. */
  private String document(long id) {
    return view.document(id)
        .replaceAll("\\{\"byssus_error\":\\{\"code\":\"(\\w+)\"[^}]*}}", "$1")
        .replace('"', '\'');
  }

  @Test
  void onlyTheFieldsThatFailAreErrors() {
    view = new MemoryView("document: {v: [row.a / row.b, row.a + 1, row.scan, row.absent]}");
    put("orders", 1, "{'a':6,'b':0,'scan':ERROR}");
    assertEquals("{'v':[EVALUATION_FAILED,7,TOO_LARGE,null]}", document(1));
    put("orders", 1, "{'a':6,'b':null,'scan':'x'}");
    assertEquals("{'v':[null,7,'x',null]}", document(1));
  }

  @Test
  void aDocumentWhoseFilterFailsIsAnErrorThatShowsNoField() {
    view = new MemoryView("where: row.state != 'hidden', having: 6 / row.n > 1");
    put("orders", 1, "{'state':ERROR,'n':1}");
    put("orders", 2, "{'state':'open','n':0}");
    put("orders", 3, "{'state':'hidden','n':0}");
    put("orders", 4, "{'state':'open','n':ERROR}");
    assertEquals("TOO_LARGE", document(1));
    assertEquals("EVALUATION_FAILED", document(2));
    assertEquals("none", document(3));
    assertEquals("TOO_LARGE", document(4));
    put("orders", 2, "{'state':'open','n':2}");
    assertEquals("{'state':'open','n':2}", document(2));
  }

  @Test
  void aJoinWhoseFilterFailsIsAnError() {
    view =
        new MemoryView(
            """
            joins: [{one: shop.customer, by: c, where: 6 / row.n > 1},
                    {many: shop.items, by: o, where: 6 / row.n > 1}],
            document: {v: [row.c, row.customer.n, size(row.customer), size(row.items)]}
            """);
    put("orders", 1, "{'c':7}");
    put("customer", 7, "{'n':0}");
    put("items", 1, "{'o':1,'n':1}");
    assertEquals("{'v':[7,EVALUATION_FAILED,EVALUATION_FAILED,1]}", document(1));
    put("customer", 7, "{'n':2}");
    put("items", 2, "{'o':1,'n':ERROR}");
    put("items", 3, "{'o':1,'n':1}");
    assertEquals("{'v':[7,2,1,TOO_LARGE]}", document(1));
    assertEquals(Set.of(MemoryView.key(1)), put("items", 2, "{'o':1,'n':null}").documents());
    assertEquals("{'v':[7,2,1,2]}", document(1));
  }

  @Test
  void aJoinByAnUnusableKeyIsAnErrorUnlessAnotherKeyColumnIsNull() {
    view = new MemoryView("joins: [{one: shop.customer, by: 'a, b'}], document: {v: row.customer}");
    put("orders", 1, "{'a':1,'b':ERROR}");
    put("orders", 2, "{'a':ERROR,'b':null}");
    put("orders", 3, "{'a':1,'b':1e17}");
    put("orders", 4, "{'a':1,'b':'" + "x".repeat(2_000) + "'}");
    put("orders", 5, "{'a':1,'b':2}");
    assertEquals("{'v':TOO_LARGE}", document(1));
    assertEquals("{'v':null}", document(2));
    assertEquals("{'v':EVALUATION_FAILED}", document(3));
    assertEquals("{'v':TOO_LARGE}", document(4));
    assertEquals("{'v':null}", document(5));
  }

  @Test
  void aLimitDoesNotHideARowWhoseOrderIsUnknown() {
    view =
        new MemoryView(
            """
            joins: [{name: low, many: shop.items, by: o, orderBy: n, limit: 1},
                    {name: high, many: shop.items, by: o, orderBy: n, descending: true, limit: 1}]
            """);
    put("orders", 1, "{}");
    put("items", 1, "{'o':1,'n':null}");
    put("items", 2, "{'o':1,'n':ERROR}");
    put("items", 3, "{'o':1,'n':'text'}");
    assertEquals("{'low':TOO_LARGE,'high':TOO_LARGE}", document(1));
    put("items", 2, "{'o':1,'n':5}");
    assertEquals("{'low':[{'o':1,'n':null}],'high':[{'o':1,'n':'text'}]}", document(1));
  }

  @Test
  void aRowOfAnUnknownListIsReportedUntilItIsCorrected() {
    view = new MemoryView("joins: [{many: shop.items, by: o}]");
    var keys = new UnknownKeys(view.plan, view);
    put("orders", 1, "{}");
    put("items", 1, "{'o':null}");
    keys.update(Instant.EPOCH);
    assertEquals("", keys.problem());

    assertEquals(Set.of(), put("items", 2, "{'o':ERROR}").documents());
    keys.update(Instant.EPOCH);
    assertTrue(keys.problem().startsWith("the join key [o] is unknown in a row of shop.items"));

    put("items", 2, "{'o':1}");
    keys.update(Instant.EPOCH);
    assertEquals("", keys.problem());
    assertEquals("{'items':[{'o':1}]}", document(1));
  }

  @Test
  void anOversizedDocumentLosesOnlyItsLargestField() {
    view = new MemoryView("joins: [{many: shop.items, by: o}]");
    put("orders", 1, "{'total':905}");
    put("items", 1, "{'o':1,'text':'" + "x".repeat(600_000) + "'}");
    put("items", 2, "{'o':1,'text':'" + "x".repeat(600_000) + "'}");
    assertEquals("{'total':905,'items':TOO_LARGE}", document(1));
  }

  @Test
  void onlyTheKeyOfAMarkerIsKnown() {
    view =
        new MemoryView(
            "joins: [{one: shop.customer, by: c}],"
                + " document: {v: [row.id, row.bytes, row.total, row.customer.name]}");
    put("orders", 1, "{'byssus_error':'ROW_TOO_LARGE','bytes':2000000,'limit':1048576,'id':1}");
    assertEquals("{'v':[1,TOO_LARGE,TOO_LARGE,TOO_LARGE]}", document(1));
  }
}
