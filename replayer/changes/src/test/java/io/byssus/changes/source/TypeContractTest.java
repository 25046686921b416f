package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.dynamodb.DynamoDbCapture;
import io.byssus.databases.PostgresProcess;
import io.byssus.keys.TableName;
import io.byssus.mariadb.DatabaseServer;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.config.HostPort;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.mysql.DatabaseConnection.Engine;
import io.byssus.tables.mysql.MySqlType;
import io.byssus.tables.origin.ColumnType.Kind;
import io.byssus.tables.origin.Origin;
import io.byssus.tables.postgres.PostgresOrigin;
import io.byssus.tables.postgres.PostgresType;
import io.byssus.testkit.Program;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the declared type of each column with its captured JSON, in a snapshot and in a change.
 *
 * <p>A sample has a column name, a type, the expected kind, and one or two spellings of a value.
 * The snapshot contains the first spelling and the change the last. Columns named {@code k_*} form
 * the primary key with {@code id}, {@code m_*} are masked, and {@code x_*} are left out.
 */
@Tag("integration")
final class TypeContractTest {
  private static final String BOTH_ENGINES =
      """
      tiny | TINYINT | INTEGER | -128
      flag | BOOLEAN | INTEGER | TRUE | 1
      small | SMALLINT(5) ZEROFILL | INTEGER | 7
      medium | MEDIUMINT | INTEGER | -8388608
      k_int | INT UNSIGNED | INTEGER | 4294967295
      k_big | BIGINT(20) ZEROFILL | INTEGER | 7
      huge | BIGINT UNSIGNED | INTEGER | 18446744073709551615
      k_year | YEAR | INTEGER | 2001 | '01'
      k_whole | DECIMAL(9) | INTEGER | 7 | 7.0
      k_decimal | DECIMAL(9,2) ZEROFILL | DECIMAL | 1.5 | 1.500
      zero | DECIMAL(30,20) | DECIMAL | 0 | '-0.0'
      single | FLOAT | INCOMPARABLE | 1
      twice | DOUBLE | INCOMPARABLE | 1e20
      bits | BIT(12) | INCOMPARABLE | 5
      k_date | DATE | LABEL | '2026-03-01' | 20260301
      k_time | TIME(3) | OTHER | '25:00:00.5' | '1 01:00:00.500'
      k_datetime | DATETIME(6) | DATETIME | '2026-03-29 02:30:00.5' | 20260329023000.500
      k_timestamp | TIMESTAMP(3) | TIMESTAMP | '2026-03-01 12:00:00'
      k_char | CHAR(5) | TEXT | 'a' | 'a  '
      k_varchar | VARCHAR(9) CHARACTER SET latin1 | TEXT | 'Grüße/~ '
      t1 | TINYTEXT | TEXT | '1'
      t2 | TEXT | TEXT | '1'
      t3 | MEDIUMTEXT | TEXT | '1'
      t4 | LONGTEXT | TEXT | '1'
      k_set | SET('a','b') | TEXT | 'b,a' | 3
      k_enum | ENUM('a','b') | LABEL | 'b' | 2
      binary_enum | ENUM('a','b') CHARACTER SET binary | LABEL | 'b' | 2
      k_binary | BINARY(3) | BINARY | x'FF' | x'FF0000'
      k_varbinary | VARBINARY(3) | BINARY | x'00FF'
      binary_text | VARCHAR(3) CHARACTER SET binary | BINARY | '!'
      b1 | TINYBLOB | BINARY | '!'
      b2 | BLOB | BINARY | '!'
      b3 | MEDIUMBLOB | BINARY | '!'
      b4 | LONGBLOB | BINARY | '!'
      g1 | GEOMETRY | OTHER | POINT(1, 2) | ST_GeomFromText('POINT(1.0 2.0)')
      g2 | POINT | OTHER | POINT(1, 2)
      g3 | LINESTRING | OTHER | ST_GeomFromText('LINESTRING(0 0,1 1)')
      g4 | POLYGON | OTHER | ST_GeomFromText('POLYGON((0 0,1 1,1 0,0 0))')
      g5 | MULTIPOINT | OTHER | MULTIPOINT(POINT(1, 2))
      g6 | MULTILINESTRING | OTHER | ST_GeomFromText('MULTILINESTRING((0 0,1 1))')
      g7 | MULTIPOLYGON | OTHER | ST_GeomFromText('MULTIPOLYGON(((0 0,1 1,1 0,0 0)))')
      g8 | GEOMETRYCOLLECTION | OTHER | GEOMETRYCOLLECTION(POINT(1, 2))
      stored_sum | BIGINT AS (tiny + 1) STORED | INTEGER | DEFAULT
      m_text | VARCHAR(9) | INCOMPARABLE | 'secret'
      x_text | TEXT | TEXT | 'secret'
      """;

  private static final String MARIADB =
      """
      k_uuid | UUID | LABEL | '123e4567-e89b-12d3-a456-426655440000' | '123E4567E89B12D3A456426655440000'
      v4 | INET4 | OTHER | '192.0.2.1'
      v6 | INET6 | OTHER | '2001:db8::1' | '2001:0DB8:0:0:0:0:0:1'
      document | JSON | TEXT | '{"a": 1}'
      """;

  private static final String MYSQL =
      """
      document | JSON | OTHER | '{"a":1,"b":[]}' | '{"b": [], "a": 1}'
      """;

  private static final String POSTGRES =
      """
      k_bool | bool | BOOLEAN | true | 'yes'
      k_small | int2 | INTEGER | -32768
      k_int | int4 | INTEGER | 7 | '007'
      k_big | int8 | INTEGER | 9223372036854775807
      k_whole | numeric(9) | INTEGER | 7 | 7.0
      k_hundreds | numeric(9,-2) | INTEGER | 700 | 712
      k_decimal | numeric(9,2) | DECIMAL | 0 | '-0.000'
      k_number | numeric | NUMBER | 1.5 | 1.50
      single | float4 | INCOMPARABLE | 1 | 'NaN'
      twice | float8 | INCOMPARABLE | 0.5 | 'Infinity'
      k_text | text | TEXT | 'Grüße/~ '
      k_varchar | varchar(9) | TEXT | '1'
      k_name | name | TEXT | '1'
      k_char | bpchar(3) | PADDED_TEXT | 'a' | 'a '
      k_bytes | bytea | BINARY | '\\x21' | '!'
      k_uuid | uuid | LABEL | '123e4567-e89b-12d3-a456-426655440000' | '123E4567E89B12D3A456426655440000'
      k_date | date | LABEL | '2026-03-01' | 'March 1, 2026'
      k_time | time | OTHER | '13:00' | '1:00:00.000 PM'
      k_datetime | timestamp | DATETIME | '2026-03-29 02:30:00.5' | '2026-03-29 02:30:00.500'
      k_timestamp | timestamptz | TIMESTAMP | '2026-03-01 12:00Z' | '2026-03-01 17:45+05:45'
      k_enum | mood | LABEL | 'ok'
      k_domain | price | DECIMAL | 1.5 | 1.500
      k_count | amount | INTEGER | 7
      k_moment | moment | TIMESTAMP | '2026-03-01 12:00Z'
      standard | information_schema.cardinal_number | INTEGER | 7
      impostor | public.int4 | LABEL | '7'
      any_case | text COLLATE anycase | INCOMPARABLE | 'a' | 'A'
      span | interval | INCOMPARABLE | '1 day' | '24 hours'
      zoned | timetz | INCOMPARABLE | '12:00Z'
      document | json | INCOMPARABLE | '1'
      parsed | jsonb | INCOMPARABLE | '1.0' | '1.00'
      list | int4[] | INCOMPARABLE | '{1}'
      moods | mood[] | INCOMPARABLE | '{ok}'
      bounds | int4range | INCOMPARABLE | '[1,5]'
      address | inet | INCOMPARABLE | '192.0.2.1'
      bits | bit(2) | INCOMPARABLE | '01'
      cash | money | INCOMPARABLE | 1
      object | oid | INCOMPARABLE | 1
      stored_sum | int8 GENERATED ALWAYS AS (k_int + 1) STORED | INTEGER | DEFAULT
      m_text | text | INCOMPARABLE | 'secret'
      m_int | int4 | INCOMPARABLE | 7
      m_bool | bool | INCOMPARABLE | true
      m_uuid | uuid | INCOMPARABLE | gen_random_uuid()
      m_bytes | bytea | INCOMPARABLE | '!'
      x_text | text | TEXT | 'secret'
      """;

  private record Sample(String name, String type, Kind kind, String first, String last) {}

  private interface Sql {
    void execute(String statement) throws SQLException;
  }

  @ParameterizedTest
  @EnumSource
  void binlogSourcesCaptureWhatTheyDeclare(Engine engine) throws Exception {
    DatabaseServer server = Servers.of(engine);
    server.execute("CREATE DATABASE contract");
    compare(
        "contract-" + engine.name().toLowerCase(Locale.ROOT),
        Capture.spec(server).origin(),
        DatabaseServer.CAPTURE_PASSWORD,
        BOTH_ENGINES + (engine == Engine.MYSQL ? MYSQL : MARIADB),
        server::execute);
  }

  @Test
  void postgresCapturesWhatItDeclares(@TempDir Path directory) throws Exception {
    try (var server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), directory.resolve("data"), FreePorts.nextUntilExit())) {
      server.execute(
          "CREATE SCHEMA contract",
          "CREATE TYPE mood AS ENUM ('ok')",
          "CREATE TYPE public.int4 AS ENUM ('7')",
          "CREATE DOMAIN cents AS numeric(10, 2)",
          "CREATE DOMAIN price AS cents",
          "CREATE DOMAIN amount AS integer",
          "CREATE DOMAIN moment AS timestamptz",
          "CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2',"
              + " deterministic = false)");
      var origin =
          new PostgresOrigin(
              new HostPort("127.0.0.1", server.port()),
              PostgresProcess.DATABASE,
              PostgresProcess.CAPTURE_USER,
              "password",
              Optional.empty());
      compare("contract-pg", origin, PostgresProcess.CAPTURE_PASSWORD, POSTGRES, server::execute);
    }
  }

  @Test
  void dynamoDbCapturesTheKeysThatItDeclares() throws Exception {
    try (var server = FakeDynamoDb.start()) {
      server.behave(DynamoDbCapture.FAST);
      server.createTable("numbers", "n:N", "b:B");
      server.createTable("texts", "s:S");
      String more = ",'v':{'BOOL':true},'secret':{'N':'1'},'photo':{'S':'x'}}";
      server.put("numbers", ("{'n':{'N':'1.50E2'},'b':{'B':'AP8='}" + more).replace('\'', '"'));
      server.put("texts", ("{'s':{'S':'~'}" + more).replace('\'', '"'));
      Map<String, List<Kind>> keys =
          Map.of(
              "numbers", List.of(Kind.SHORTEST_NUMBER, Kind.BINARY), "texts", List.of(Kind.TEXT));
      for (String table : keys.keySet()) {
        ChangeSourceSpec spec = DynamoDbCapture.spec(server, "dynamodb." + table);
        var contract =
            TypeContract.of(spec, new TableName("dynamodb", table), DynamoDbCapture.SECRETS::get);
        assertEquals(
            keys.get(table),
            contract.table().columns().values().stream().map(c -> c.type().kind()).toList());
        assertTrue(contract.table().column("photo").isEmpty());
        try (var capture = DynamoDbCapture.capture("contract-" + table, spec)) {
          assertEquals("***", contract.check(next(capture, "r")).get("secret"));
        }
      }
    }
  }

  @Test
  void everyTypeHasASample() {
    Set<MySqlType> mysql = EnumSet.allOf(MySqlType.class);
    samples(BOTH_ENGINES + MARIADB).forEach(s -> MySqlType.named(s.type).ifPresent(mysql::remove));
    assertEquals(Set.of(), mysql);
    Set<PostgresType> postgres = EnumSet.complementOf(EnumSet.of(PostgresType.ENUM));
    samples(POSTGRES)
        .forEach(s -> postgres.remove(PostgresType.ofBuiltIn(s.type.split("\\(", 2)[0])));
    assertEquals(Set.of(), postgres);
  }

  private static void compare(String source, Origin origin, String password, String text, Sql sql)
      throws Exception {
    List<Sample> samples = samples(text);
    sql.execute(
        "CREATE TABLE contract.t (id INT, %s, PRIMARY KEY (id, %s))"
            .formatted(
                join(samples, s -> s.name + " " + s.type),
                join(
                    samples.stream().filter(s -> s.name.startsWith("k_")).toList(), Sample::name)));
    sql.execute("INSERT INTO contract.t VALUES (1, " + join(samples, Sample::first) + ")");
    var spec =
        new ChangeSourceSpec(
            origin, List.of("contract.t"), List.of("contract.t.x_*"), List.of("contract.t.m_*"), 1);
    var contract = TypeContract.of(spec, new TableName("contract", "t"), file -> password);
    try (var capture = Capture.of(source, spec)) {
      capture.config().put("database.password", password);
      Map<String, Object> copied = contract.check(next(capture, "r"));
      sql.execute("INSERT INTO contract.t VALUES (2, " + join(samples, Sample::last) + ")");
      Map<String, Object> changed = contract.check(next(capture, "c"));
      for (Sample sample : samples) {
        if (sample.name.startsWith("x_")) {
          assertFalse(contract.table().columns().containsKey(sample.name));
          continue;
        }
        assertEquals(
            sample.kind, contract.table().columns().get(sample.name).type().kind(), sample.name);
        if (sample.kind != Kind.NUMBER && sample.kind != Kind.INCOMPARABLE) {
          assertEquals(copied.get(sample.name), changed.get(sample.name), sample.name);
        }
      }
    }
  }

  /** Polls until a record has this operation. */
  private static Capture.Written next(Capture capture, String operation)
      throws InterruptedException {
    String start = "{\"op\":\"" + operation + "\"";
    return capture.until(r -> String.valueOf(r.value()).startsWith(start)).stream()
        .filter(r -> String.valueOf(r.value()).startsWith(start))
        .findFirst()
        .orElseThrow();
  }

  private static List<Sample> samples(String text) {
    List<Sample> samples = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] cells = line.split(" \\| ", -1);
      samples.add(
          new Sample(
              cells[0], cells[1], Kind.valueOf(cells[2]), cells[3], cells[cells.length - 1]));
    }
    return samples;
  }

  private static String join(List<Sample> samples, Function<Sample, String> part) {
    return samples.stream().map(part).collect(Collectors.joining(", "));
  }
}
