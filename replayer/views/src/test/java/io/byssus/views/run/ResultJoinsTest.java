package io.byssus.views.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.feed.RowChange;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.keys.RowKey;
import io.byssus.model.Formats;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.LargeValues;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableRecord;
import io.byssus.tables.TableRecordReader;
import io.byssus.tables.types.TableType;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins with the results of other definitions, whose keys are not among their fields. */
final class ResultJoinsTest {
  private static final String PROFILES =
      "from: shop, table: namespace.shop, joins: [{name: planner, one: Segment/shop, by: id},"
          + " {name: clicks, many: Signal/shop, descending: true, limit: 2}],"
          + " document: {since: row.planner.since, clicks: 'row.clicks.map(c, c._sort_key)'}";

  private long offset;

  private static String yaml(String kind, String spec) {
    return "{apiVersion: byssus/v1, kind: %s, metadata: {name: v}, spec: {%s}}"
        .formatted(kind, spec);
  }

  private static LocalView view(String spec) throws IOException {
    ChangeSourceSpec source =
        Definitions.readStored(yaml("ChangeSource", "namespace: shop"), ChangeSourceSpec.KIND);
    return new LocalView(new SourceDatabases(name -> source, file -> ""), yaml("View", spec));
  }

  /** A record as a view writes it; a null row is a tombstone. */
  private RowChange row(String json, String... key) {
    RowKey id = RowKey.of(List.of(key));
    byte[] value =
        DocumentRecords.value(
            Optional.ofNullable(json).map(text -> text.replace('\'', '"').getBytes(UTF_8)));
    TableRecord state = TableRecordReader.read(DocumentRecords.key(id), value);
    return new RowChange(id, state, offset++, ByteString.EMPTY, 0);
  }

  private static String document(LocalView view, String... key) {
    return view.documents().get(RowKey.of(List.of(key))).replace('"', '\'');
  }

  @Test
  void resultsAreJoinedByTheValueOfADecimal() throws IOException {
    var type =
        new TableType(
            ValueType.Row.UNTYPED.with("price", ValueType.DECIMAL),
            List.of(ValueType.DECIMAL),
            true);
    String spec =
        "from: View/items, joins: [{name: sold, one: Aggregate/sales, by: price}], document: {sold:"
            + " row.sold.count}";
    var none = new SourceDatabases(name -> null, file -> "");
    try (var view =
        new LocalView(none, yaml("View", spec), Formats.HIGHEST, type.withKeyFields())) {
      view.write("View/items", List.of(row("{'price':'2.50'}", "1")));
      view.write("Aggregate/sales", List.of(row("{'count':3}", "2.5")));
      assertEquals("{'sold':3}", document(view, "1"));
    }
  }

  @Test
  void aNumberWithoutATypeJoinsADecimalKey() throws IOException {
    var type = new TableType(ValueType.Row.UNTYPED, List.of(ValueType.decimal(2)), true);
    String spec =
        "from: View/items, joins: [{name: sold, one: Aggregate/sales, by: price}], document: {sold:"
            + " row.sold.count}";
    var none = new SourceDatabases(name -> null, file -> "");
    try (var view =
        new LocalView(none, yaml("View", spec), Formats.HIGHEST, type.withKeyFields())) {
      view.write("View/items", List.of(row("{'price':7.5}", "1")));
      view.write("Aggregate/sales", List.of(row("{'count':3}", "7.50")));
      assertEquals("{'sold':3}", document(view, "1"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ada", "7", "", "~", "~~", "~0", "a/b", "zoë"})
  void resultsAreFoundByTheTextOfTheirUser(String user) throws IOException {
    try (LocalView view = view(PROFILES)) {
      String id = user.equals("7") ? user : "'" + user + "'";
      view.write(
          "namespace.shop",
          List.of(row("{'_partition_key':'%s','id':%s}".formatted(user, id), user)));
      view.write("Segment/shop", List.of(row(null, user), row("{'since':0}", user + "~")));
      assertEquals("{'since':null,'clicks':[]}", document(view, user));

      view.write("Segment/shop", List.of(row("{'since':1}", user)));
      view.write(
          "Signal/shop",
          List.of(
              row("{}", user, "t1/9"),
              row("{ }", user, "t1/10"),
              row("{'n':1 }", user, "t2/1"),
              row("{}", user + "~", "t3/1"),
              row(null, user, "t4/1")));
      assertEquals("{'since':1,'clicks':['t2/1','t1/10']}", document(view, user));

      view.write("Segment/shop", List.of(row(null, user)));
      view.write("Signal/shop", List.of(row(null, user, "t2/1")));
      assertEquals("{'since':null,'clicks':['t1/10','t1/9']}", document(view, user));
    }
  }

  @Test
  void aViewOverAViewKeepsCompositeKeysAndJoinsByTheirParts() throws IOException {
    String spec =
        "from: View/lines, joins: [{one: View/orders, by: _partition_key},"
            + " {one: Sink/scores, by: '_partition_key, _sort_key'}, {many: Signal/lines}],"
            + " document: {key: [row._partition_key, row._sort_key], order: row.orders.n,"
            + " score: row.scores.n, events: size(row.lines)}";
    try (LocalView view = view(spec)) {
      view.write("View/lines", List.of(row("{'_partition_key':'other'}", "", "a/b", "c")));
      view.write("View/orders", List.of(row("{'n':1}", "")));
      view.write("Sink/scores", List.of(row("{'n':2}", "", "a/b", "c"), row("{'n':3}", "", "a")));
      view.write("Signal/lines", List.of(row("{}", "", "t1"), row("{}", "other", "t1")));
      assertEquals(
          "{'key':['','a~1b/c'],'order':1,'score':2,'events':1}", document(view, "", "a/b", "c"));
      view.write("View/lines", List.of(row(null, "", "a/b", "c")));
      assertEquals(Map.of(), view.documents());
    }
  }

  @Test
  void theDecimalsOfResultsAreComparedAndAddedByValue() throws IOException {
    String spec =
        "from: View/invoices, where: row.paid < row.total,"
            + " joins: [{many: Signal/fees, where: row.net < row.gross}],"
            + " document: {sum: row.paid + row.total, fees: size(row.fees)}";
    try (LocalView view = view(spec)) {
      view.write(
          "View/invoices",
          List.of(
              row("{'paid':'9.00','total':'10.00'}", "1"),
              row("{'paid':'20.00','total':'3.00'}", "2")));
      view.write("Signal/fees", List.of(row("{'net':'9','gross':'11'}", "1", "t1")));
      assertEquals("{'sum':'19.00','fees':1}", document(view, "1"));
      assertEquals(1, view.documents().size());
    }
  }

  @Test
  void joinedResultsHaveDecimalsWhileTheStringsOfACapturedTableRemainText() throws IOException {
    String spec =
        "from: shop, table: namespace.shop, joins: [{name: bill, one: View/bills, by: id},"
            + " {many: Signal/fees}], document: {numbers: [row.bill.paid < row.bill.total,"
            + " row.bill.paid == row.bill.last.paid, row.bill.paid + row.bill.total,"
            + " 'row.fees.filter(f, f.net < row.bill.total).size()',"
            + " 'row.bill.parts[0] > row.bill.parts[1]'],"
            + " texts: [row.area + row.phone, row.area < row.phone, row.area + row.bill.paid,"
            + " row.bill.paid < row.bill.note, row.bill.total < row.area,"
            + " 'row.bill.names[row.bill.paid]', string(row.bill.paid) + row.bill.total],"
            + " copy: row.bill.last}";
    try (LocalView view = view(spec)) {
      view.write(
          "namespace.shop",
          List.of(row("{'_partition_key':'1','id':1,'area':'9','phone':'10'}", "1")));
      view.write(
          "View/bills",
          List.of(
              row(
                  "{'paid':'9.00','total':'10.00','note':'open','last':{'paid':'9.0'},"
                      + "'parts':['11','2'],'names':{'9.00':'nine'}}",
                  "1")));
      view.write(
          "Signal/fees", List.of(row("{'net':'9'}", "1", "t1"), row("{'net':'2'}", "1", "t2")));
      assertEquals(
          "{'numbers':[true,true,'19.00',2,true],"
              + "'texts':['910',false,'99.00',true,true,'nine','9.0010.00'],'copy':{'paid':'9.0'}}",
          document(view, "1"));
    }
  }

  @Test
  void aResultThatIsTooLargeLosesOnlyItsLargeField() throws IOException {
    try (LocalView view = view("from: View/users, joins: [{many: View/pages}]")) {
      view.write("View/users", List.of(row("{}", "ada")));
      view.write("View/pages", List.of(row("{'n':1}", "ada", "1")));
      RowChange large = row("{'n':2,'text':'" + "x".repeat(1_030_000) + "'}", "ada", "1");
      view.write("View/pages", List.of(large));
      byte[] document = view.documents().get(new RowKey("ada", "")).getBytes(UTF_8);
      var page = (Map<?, ?>) ((List<?>) JsonValues.readObject(document).get("pages")).get(0);
      assertEquals(LargeValues.ERROR.toMap(), page.get("text"));
      assertEquals(2L, page.get("n"));
      assertEquals("1", page.get("_sort_key"));

      RowChange marker = row("{'text':'" + "x".repeat(1 << 20) + "'}", "ada", "1");
      assertEquals(1, view.refused("View/pages", List.of(marker)).size());
      document = view.documents().get(new RowKey("ada", "")).getBytes(UTF_8);
      page = (Map<?, ?>) ((List<?>) JsonValues.readObject(document).get("pages")).get(0);
      assertEquals("ROW_TOO_LARGE", page.get("byssus_error"));
      assertEquals("1", page.get("_sort_key"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {one: View/b, by: id, references: email} | [email] of View/b is not unique
          {one: View/b, by: 'x, y, z'} | View/b has the primary key [_partition_key, _sort_key]
          """)
  void aJoinWithoutOneClearRowIsRefused(String join, String problem) {
    var refused =
        assertThrows(ConfigException.class, () -> view("from: View/a, joins: [" + join + "]"));
    assertTrue(refused.getMessage().contains(problem), refused::getMessage);
  }
}
