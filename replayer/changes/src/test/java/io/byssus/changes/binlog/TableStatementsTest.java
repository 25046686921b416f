package io.byssus.changes.binlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.changes.source.Capture;
import io.byssus.changes.source.ChangeSourceConfig;
import io.byssus.runtime.kafka.KafkaClients;
import io.debezium.config.Configuration;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.Tables;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableStatementsTest {
  private final TableStatements statements =
      new TableStatements(
          new MariaDbConnectorConfig(
              Configuration.from(
                  ChangeSourceConfig.of(
                      "test", "parsed", 1, Capture.spec(1, "d.*"), new KafkaClients("none:1")))),
          Tables.TableFilter.includeAll());

  @ParameterizedTest
  @CsvSource(
      delimiter = '>',
      quoteCharacter = '"',
      value = {
        "ALTER TABLE t ADD c INT > id,v,c",
        "alter /* gh-ost */ table t add c int > id,v,c",
        "ALTER TABLE t ADD SYSTEM VERSIONING, ADD c INT > id,v,c",
        "ALTER TABLE t ADD CONSTRAINT IF NOT EXISTS k CHECK (id + 1), ADD c INT > id,v,c",
        "ALTER TABLE t ADD COLUMN IF NOT EXISTS id TEXT, ADD c INT FIRST > c,id,v",
        "alter table t add column if not exists `v` text default concat('a', (1)), add if not"
            + " exists c int > id,v,c",
        "ALTER TABLE t ADD c TEXT COMPRESSED DEFAULT 'TEXT COMPRESSED' > id,v,c",
        "CREATE OR REPLACE TABLE t (x INT PRIMARY KEY) > x",
        "CREATE OR REPLACE TABLE `d` . `t` (x INT PRIMARY KEY) ROW_FORMAT=COMPRESSED > x",
        "CREATE OR REPLACE TABLE t (x INT) PARTITION BY SYSTEM_TIME LIMIT 9 (PARTITION p HISTORY) >"
            + " x",
        "CREATE DATABASE IF NOT EXISTS `comment` COMMENT = 'it''s' > id,v",
        "DROP TEMPORARY TABLE t > id,v",
        "DROP /*!40005 TEMPORARY */ TABLE t > id,v",
        "CREATE OR REPLACE TEMPORARY TABLE t (x INT) > id,v",
      })
  void columnsFollowStatements(String statement, String columns) {
    var tables = new Tables();
    statements.setCurrentDatabase("d");
    statements.setCurrentSchema("d");
    statements.parse("CREATE TABLE t (id INT PRIMARY KEY, v INT)", tables);
    statements.parse(statement, tables);
    Table table = tables.forTable(new TableId("d", null, "t"));
    assertEquals(List.of(columns.split(",")), table.columns().stream().map(Column::name).toList());
    Column v = table.columnWithName("v");
    assertTrue(v == null || v.typeName().equals("INT"), table::toString);
  }
}
