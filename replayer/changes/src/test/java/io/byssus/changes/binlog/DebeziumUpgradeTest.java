package io.byssus.changes.binlog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.byssus.changes.source.Capture;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.mysql.DatabaseConnection;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.config.Field;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.MariaDbConnectorTask;
import io.debezium.connector.mariadb.MariaDbOffsetContext;
import io.debezium.relational.Column;
import io.debezium.relational.TableId;
import io.debezium.relational.mapping.ColumnMapper;
import io.debezium.relational.mapping.ColumnMappers;
import io.debezium.schema.AbstractTopicNamingStrategy;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The assumptions about Debezium that an upgrade could break without a compile error. */
class DebeziumUpgradeTest {
  private static final Pattern CLASS_NAME = Pattern.compile("io/debezium/(?:\\w+/)*(\\w+)");

  @Test
  void debeziumsTaskHasNoComponentThatOursHasNotReplacedOrLeftOut() throws IOException {
    Set<String> absent = classesUsedBy(MariaDbConnectorTask.class);
    absent.removeAll(classesUsedBy(BinlogTask.class));
    assertEquals(
        "BinlogFieldReader BinlogValueConverters ConnectionConfiguration GuardrailValidator"
            + " JdbcValueConverters MariaDbChangeEventSourceFactory MariaDbConnection"
            + " MariaDbConnectionConfiguration MariaDbConnectorTask MariaDbDatabaseSchema"
            + " MariaDbFieldReader MariaDbValueConverters QueueProvider QueueProviderService"
            + " RelationalDatabaseConnectorConfig TemporalPrecisionMode",
        String.join(" ", absent),
        "compare BinlogTask with the new MariaDbConnectorTask; see decision 0034");
  }

  /** Debezium ignores unknown settings, so a renamed one could reveal a hidden column. */
  @Test
  void debeziumReadsTheSettingsOfAConnector() {
    List<Field> unlisted =
        List.of(
            CommonConnectorConfig.BINARY_HANDLING_MODE,
            CommonConnectorConfig.EVENT_CONVERTING_FAILURE_HANDLING_MODE,
            AbstractTopicNamingStrategy.TOPIC_HEARTBEAT_PREFIX);
    Field.Set known = MariaDbConnectorConfig.ALL_FIELDS.with(unlisted);
    assertEquals(
        List.of(BinlogDatabase.MASKED),
        settings().keySet().stream()
            .filter(name -> !name.matches("(byssus|driver|schema\\.history\\.internal)\\..*"))
            .filter(name -> known.fieldWithName(name) == null)
            .sorted()
            .toList());

    var mappers = ColumnMappers.create(new MariaDbConnectorConfig(Configuration.from(settings())));
    Column secret = Column.editor().name("secret").jdbcType(Types.VARCHAR).create();
    ColumnMapper mask = mappers.mapperFor(new TableId("shop", null, "t"), secret);
    assertEquals("***", mask.create(secret).convert("visible"));
  }

  @Test
  void anOffsetIsANewMutableMapWithTheStoredKeys() {
    var config = new MariaDbConnectorConfig(Configuration.from(settings()));
    Map<String, Object> stored =
        Map.of("file", "binlog.000003", "pos", 1542L, "gtids", "0-1-977", "event", 2L, "row", 5);
    var offset = new StreamOffset(new MariaDbOffsetContext.Loader(config).load(stored));
    assertEquals(2, offset.eventsToSkipUponRestart());
    assertEquals(5, offset.rowsToSkipUponRestart());
    assertInstanceOf(HashMap.class, offset.getOffset()).clear();
    for (String key : List.of("file", "pos", "gtids")) {
      assertEquals(stored.get(key), offset.getOffset().get(key));
    }
  }

  private static Map<String, String> settings() {
    var database = (DatabaseConnection) Capture.spec(3306, "shop.t").origin();
    var spec =
        new ChangeSourceSpec(
            database, List.of("shop.t"), List.of("shop.t.photo"), List.of("shop.t.secret"), 1);
    Map<String, String> settings = BinlogSettings.of(database, spec, "shop", file -> "", Map.of());
    settings.put("topic.prefix", "shop");
    return settings;
  }

  /** The simple names of Debezium's classes in a class file. */
  private static Set<String> classesUsedBy(Class<?> type) throws IOException {
    try (InputStream file = type.getResourceAsStream(type.getSimpleName() + ".class")) {
      return CLASS_NAME
          .matcher(new String(file.readAllBytes(), ISO_8859_1))
          .results()
          .map(name -> name.group(1))
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }
}
