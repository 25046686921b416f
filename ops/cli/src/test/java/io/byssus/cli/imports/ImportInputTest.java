package io.byssus.cli.imports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.admin.ConflictRule;
import io.byssus.model.ByssusException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** What is made of files as people save them. */
class ImportInputTest {
  private static final String TABLE = "id,name\n1,Köln\n2,\"a,\"\"b\"\"\"\n";
  private static final List<String> RECORDS =
      List.of("1/={\"id\":\"1\",\"name\":\"Köln\"}", "2/={\"id\":\"2\",\"name\":\"a,\\\"b\\\"\"}");

  private InputOptions options =
      new InputOptions(Optional.empty(), Optional.empty(), Optional.empty(), List.of());
  private ColumnOptions columns =
      new ColumnOptions(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          Optional.empty());

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private List<String> records(String text) throws Exception {
    return records(utf8(text));
  }

  private List<String> records(byte[] bytes) throws Exception {
    List<String> records = new ArrayList<>();
    RecordReader reader = reader(bytes, Optional.empty());
    for (var next = reader.next(); next.isPresent(); next = reader.next()) {
      records.add(text(next.get()));
    }
    return records;
  }

  private static String text(ImportedRecord record) {
    return new String(record.partitionKey(), StandardCharsets.UTF_8)
        + "/"
        + new String(record.sortKey(), StandardCharsets.UTF_8)
        + "="
        + new String(record.value(), StandardCharsets.UTF_8);
  }

  private RecordReader reader(byte[] bytes, Optional<RejectedRows> rejected) throws IOException {
    return ImportInput.open(new ByteArrayInputStream(bytes), options, columns)
        .records(Optional.of(ConflictRule.LOG_ORDER), rejected);
  }

  private void refused(String message, String text) {
    refused(message, utf8(text));
  }

  private void refused(String message, byte[] bytes) {
    Exception refusal = assertThrows(Exception.class, () -> records(bytes));
    assertTrue(
        refusal instanceof ByssusException || refusal instanceof BadRowException,
        refusal::toString);
    assertTrue(refusal.getMessage().contains(message), refusal::getMessage);
  }

  private static Optional<Template> column(String text) {
    return Optional.of(Template.parse(text, ImportInputTest::utf8));
  }

  private void key(String partition, String sort, String value) {
    columns =
        new ColumnOptions(
            column(partition),
            sort == null ? Optional.empty() : column(sort),
            value == null ? Optional.empty() : column(value),
            List.of(),
            Optional.empty(),
            Optional.empty());
  }

  private void encoding(String name) {
    options =
        new InputOptions(
            Optional.empty(), Optional.of(Charset.forName(name)), Optional.empty(), List.of());
  }

  @Test
  void aRowIsAnObjectUnderItsId() throws Exception {
    assertEquals(RECORDS, records(TABLE));
  }

  @Test
  void aByteOrderMarkNamesTheEncoding() throws Exception {
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      assertEquals(RECORDS, records(("\uFEFF" + TABLE).getBytes(charset)), charset);
    }
    encoding("UTF-16LE");
    assertEquals(RECORDS, records(TABLE.getBytes("UTF-16LE")));
    encoding("windows-1252");
    assertEquals(RECORDS, records("\uFEFF" + TABLE), "the mark says it more surely");
  }

  @Test
  void anotherEncodingIsNotGuessedButAskedFor() throws Exception {
    refused("--encoding UTF-16LE", TABLE.getBytes("UTF-16LE"));
    refused("--encoding UTF-16BE", TABLE.getBytes("UTF-16BE"));
    byte[] windows = TABLE.getBytes("windows-1252");
    refused("line 2: ", windows);
    refused("K[F6]ln", windows);
    refused("with --encoding windows-1252 this text reads", windows);
    encoding("windows-1252");
    assertEquals(RECORDS, records(windows));
  }

  @Test
  void gzipIsUnpackedAllMembersOfIt() throws Exception {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    for (String part : List.of("id,name\n1,Köln\n", "2,\"a,\"\"b\"\"\"\n")) {
      try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
        gzip.write(utf8(part));
      }
    }
    assertEquals(RECORDS, records(packed.toByteArray()));
    refused("Excel workbook", new byte[] {'P', 'K', 3, 4, 0, 0, 0, 0});
  }

  @Test
  void theDelimiterIsTheOneThatMakesAHeader() throws Exception {
    List<String> expected = List.of("1/={\"id\":\"1\",\"name\":\"Köln\",\"size\":\"3,5\"}");
    assertEquals(expected, records("id;name;size\r\n1;Köln;3,5\r\n"));
    assertEquals(expected, records("id\tname\tsize\r\n1\tKöln\t3,5\r\n"));
    assertEquals(expected, records("id|name|size\n1|Köln|3,5"));
    assertEquals(expected, records("id,name,size\n1,Köln,\"3,5\""));
    assertEquals(expected, records("sep=;\r\nid;name;size\r\n1;Köln;3,5\r\n"));
  }

  @Test
  void titlesAndEmptyRowsAreNoRecords() throws Exception {
    assertEquals(
        RECORDS, records("Places 2026,\n,\n\nid,name\n\n1,Köln\n,\n  ,\n2,\"a,\"\"b\"\"\"\n\n\n"));
  }

  @Test
  void columnsAreFoundInAnyLetterCaseAndWithBlanks() throws Exception {
    key("country code", "ID", "NAME");
    assertEquals(List.of("DE/1=Köln"), records(" Id ,Country Code, Name\u00A0\n1,DE,Köln\n"));
    assertEquals(List.of("DE/1=Köln"), records("ID,country_code,name\n1,DE,Köln\n"));
  }

  @Test
  void textStaysAsItIs() throws Exception {
    key("id", null, "name");
    assertEquals(
        List.of("0012/= 7 ", "12345678901234567890/=line\r\nbreak", "=1+1/=2024-01-02"),
        records(
            "id,name\r\n"
                + "0012, 7 \r\n"
                + "12345678901234567890,\"line\r\n"
                + "break\"\r\n"
                + "=1+1,2024-01-02\r\n"));
    assertEquals(List.of("0012/=a\"b"), records("id,name\n\"=\"\"0012\"\"\",a\"b\n"));
  }

  @Test
  void keysCanBeMadeOfSeveralColumns() throws Exception {
    key("{country}/{region}", "{name}-{id}", "{{{name}}}");
    assertEquals(List.of("DE/NW/Köln-1={Köln}"), records("id,country,region,name\n1,DE,NW,Köln\n"));
  }

  @Test
  void aBlankAfterEachDelimiterIsNoPartOfTheColumns() throws Exception {
    key("id", "name", "size");
    assertEquals(List.of("1/a, b=3"), records("id, name, size\n1, \"a, b\", 3\n"));
    assertEquals(List.of("1/ a= 3"), records("id,name, size\n1, a, 3\n"), "one name has a blank");
  }

  @Test
  void aRecordKeepsItsKeyWithoutAColumnForTheValue() throws Exception {
    assertEquals(
        List.of("a/b={\"partition_key\":\"a\",\"sort_key\":\"b\",\"size\":\"1\"}"),
        records("partition_key,sort_key,size\na,b,1\n"));
    refused("there is no column named value", "partition_key,sort_key,version\na,b,1\n");
    refused("line 2: note is not a record field", "partition_key,value,note\na,b,1\n");
  }

  @Test
  void aPairOfKeyAndValueIsARecordAsItIs() throws Exception {
    assertEquals(List.of("a/=1", "b/="), records("key,value\na,1\nb,\n"));
    assertEquals(
        List.of("a/=1", "b/=x"),
        records("{\"key\":\"a\",\"value\":1}\n{\"key\":\"b\",\"value\":\"x\"}"));
    refused(
        "line 2: note is not a record field",
        "{\"key\":\"a\",\"value\":1}\n{\"key\":\"b\",\"value\":2,\"note\":3}");
    assertEquals(
        List.of("a/={\"id\":\"a\",\"time\":\"t\",\"value\":\"1\"}"),
        records("id,time,value\na,t,1\n"));
  }

  @Test
  void aJsonLineIsTheValueAsItStands() throws Exception {
    assertEquals(
        List.of("7/={\"id\": 7, \"size\": 1.10, \"name\": \"\\u00e9\"}"),
        records("\n {\"id\": 7, \"size\": 1.10, \"name\": \"\\u00e9\"} \r\n"));
  }

  @Test
  void aNumberIsAKeyWithTheDigitsThatItHas() throws Exception {
    assertEquals(
        List.of("100.0/={\"id\": 100.0}", "1.50/={\"id\": 1.50}"),
        records("{\"id\": 100.0}\n{\"id\": 1.50}\n"));
  }

  @Test
  void rowsThatAreNoRecordsAreNamedWithLineAndReason() {
    refused("line 3: ", "id,name\n1,a\n2\n");
    refused("has 1 of 2 columns", "id,name\n1,a\n2\n");
    refused("line 2: has a value, 'b', after the last of 2 columns", "id,name\n1,a,b\n");
    refused("line 4: repeats the header", "id,name\n1,\"a\nb\"\nid,name\n");
    refused("line 2: the partition key, id, is empty", "id,name\n,a\n");
    refused(
        "line 2: the key has 5000 bytes; the limit is 4096",
        "id,name\n" + "x".repeat(5000) + ",a\n");
    refused(
        "the row that begins on line 3 has unbalanced quotation marks",
        "id,name\n1,a\n2,\"b\n3,c\n");
    refused(
        "line 2: the row is longer than 16777216", "id,name\n\"1,a\n" + "2,b\n".repeat(5_000_000));
    refused("line 2: is not a JSON object", "{\"id\":1}\n{\"id\":2\n");
    refused("'jq -c .[]'", "[{\"id\":1}]\n");
    refused("line 2: there is no column id", "{\"id\":1}\n{\"name\":2}\n");
  }

  @Test
  void whatIsNotClearIsAskedFor() {
    refused("--columns. The header seems to be: city,size", "city,size\nKöln,1\n");
    refused(
        "The header seems to be: city;size;year",
        "Cities of 2026, by size\n\ncity;size;year\nKöln;1;\n");
    refused("cannot identify the partition key", "id,key\n1,2\n");
    refused("cannot identify the partition key", "{\"city\":1}\n");
    refused("two columns are called name", "id,name,name\n1,2,3\n");
    refused("column 3 has the value 'x' and no name", "id,name,\n1,2,x\n");
    refused("the input is empty", "\n\n");
    refused(
        "cannot identify the header row", "word,meaning\nlock,Schloss\nkey,Schlüssel\ndoor,Tür\n");
  }

  @Test
  void withoutAHeaderTheColumnsAreNamed() throws Exception {
    options =
        new InputOptions(
            Optional.empty(), Optional.empty(), Optional.empty(), List.of("id", "name"));
    assertEquals(RECORDS, records(TABLE.substring(8)));
    refused("does not have the 2 columns", "1,2,3\n");
  }

  @Test
  void rejectedRowsAreKeptAsTheyWereAndTheOthersGoOn() throws Exception {
    List<String> rejected = new ArrayList<>();
    byte[] bytes = "id,name\n1,K\u00F6ln\n2,b\n3\n4,\"d,\"\n".getBytes("windows-1252");
    RecordReader reader =
        reader(
            bytes,
            Optional.of(
                (why, row) ->
                    rejected.add(
                        why.getMessage().substring(0, 7)
                            + new String(
                                BadBytes.encode(row, StandardCharsets.UTF_8),
                                Charset.forName("windows-1252")))));
    assertEquals("2/={\"id\":\"2\",\"name\":\"b\"}", text(reader.next().orElseThrow()));
    assertEquals("4/={\"id\":\"4\",\"name\":\"d,\"}", text(reader.next().orElseThrow()));
    assertTrue(reader.next().isEmpty());
    assertEquals(List.of("line 2:1,Köln", "line 4:3"), rejected);
  }

  @Test
  void keysThatAppearAgainAreCounted() throws Exception {
    key("country", null, null);
    RecordReader reader = reader(utf8("country,x\nDE,1\nNL,2\nDE,3\nDE,4\n"), Optional.empty());
    while (reader.next().isPresent()) {
      assertTrue(reader.repeated().count() <= 2);
    }
    assertEquals(2, reader.repeated().count());
    assertEquals(4, reader.repeated().firstLine());
  }
}
