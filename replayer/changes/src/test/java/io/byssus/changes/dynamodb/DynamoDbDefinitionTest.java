package io.byssus.changes.dynamodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

class DynamoDbDefinitionTest {
  private static final String KEY = "accessKeyIdFile: id, secretAccessKeyFile: key";

  @SuppressWarnings("InlineFormatString")
  private static ChangeSourceSpec read(String block) {
    String yaml =
        """
        apiVersion: byssus/v1
        kind: ChangeSource
        metadata: {name: carts}
        spec:
          dynamodb: {%s}
          tables: [dynamodb.carts, "dynamodb.${file:x},y"]
          maskColumns: ["dynamodb.carts.${kafka:password}"]
        """;
    return (ChangeSourceSpec) Definitions.read(yaml.formatted(block)).get(0).spec();
  }

  private static Map<String, String> settings(ChangeSourceSpec spec) {
    return DynamoDbSettings.of((DynamoDbOrigin) spec.origin(), spec, file -> file);
  }

  @Test
  void credentialsNeedAPermissionForTheServerThatReceivesThem() {
    assertEquals(
        "[read secret/key@dynamodb.eu-west-1.amazonaws.com:443,"
            + " read secret/id@dynamodb.eu-west-1.amazonaws.com:443]",
        read("region: eu-west-1, " + KEY).origin().needs().toList().toString());
    assertEquals(
        "[read secret/(aws-default)@db.internal:80]",
        read("region: us-gov-west-1, endpoint: 'http://DB.internal', defaultCredentials: true")
            .origin()
            .needs()
            .toList()
            .toString());
    assertEquals(
        "[read secret/(aws-default)@dynamodb.eu-west-1.amazonaws.com:443,"
            + " read secret/(aws-default)@streams.internal:443]",
        read("region: eu-west-1, streamsEndpoint: 'https://streams.internal', defaultCredentials:"
                + " true")
            .origin()
            .needs()
            .toList()
            .toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "region: eu-west-1 | or defaultCredentials: true",
        "region: eu-west-1, accessKeyIdFile: id | or defaultCredentials: true",
        "region: eu-west-1, defaultCredentials: true, " + KEY + " | or defaultCredentials: true",
        "region: eu-west-1, accessKeyIdFile: , secretAccessKeyFile: key | must name a file",
        "region: eu-west-1, accessKeyIdFile: ../id, secretAccessKeyFile: key | without a directory",
        "region: example.com, " + KEY + " | a region such as",
        "region: eu-west-1, endpoint: \"http://${file:x}\", " + KEY + " | a URL without a path",
      })
  void anInvalidBlockIsRefused(String block, String problem) {
    String message = assertThrows(RuntimeException.class, () -> read(block)).getMessage();
    assertTrue(message.contains(problem), message);
  }

  @Test
  void excludedTablesAreNotCaptured() {
    ChangeSourceSpec spec =
        (ChangeSourceSpec)
            Definitions.read(
                    """
                    apiVersion: byssus/v1
                    kind: ChangeSource
                    metadata: {name: carts}
                    spec:
                      dynamodb: {region: eu-west-1, defaultCredentials: true}
                      tables: [dynamodb.carts, dynamodb.tmp-carts, dynamodb._*]
                      exclude: [dynamodb.tmp-*]
                    """)
                .get(0)
                .spec();
    assertEquals(List.of("carts"), new DynamoDbSettings(settings(spec)).namedTables());
    assertFalse(spec.captures(TableName.parse("dynamodb.tmp-carts")));
    assertTrue(spec.captures(TableName.parse("dynamodb._carts_old")));
  }

  @Test
  void namesReachTheTaskUnchangedAndCannotBeExpanded() {
    ChangeSourceSpec spec = read("region: eu-west-1, " + KEY);
    Map<String, String> config = settings(spec);
    assertFalse(config.toString().contains("${"), config::toString);
    assertEquals(spec.tables(), new DynamoDbSettings(config).tables());
    assertEquals(spec.masked(), new DynamoDbSettings(config).masked());
    assertEquals(List.of("carts"), new DynamoDbSettings(config).namedTables());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "x", "1.0", "1e2", "1e999999999", "123456789012345678901234567890123456789"})
  void aRequestedKeyThatNoItemCanHaveIsNotSentToTheServer(String text) {
    TableDescription table =
        TableDescription.builder()
            .tableName("carts")
            .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build())
            .attributeDefinitions(
                AttributeDefinition.builder().attributeName("id").attributeType("N").build())
            .build();
    var settings = new DynamoDbSettings(settings(read("region: eu-west-1, " + KEY)));
    var format = new ItemFormat(table, settings);
    assertTrue(format.key(List.of("-0.25")).isPresent());
    assertTrue(format.key(List.of(text)).isEmpty());
  }
}
