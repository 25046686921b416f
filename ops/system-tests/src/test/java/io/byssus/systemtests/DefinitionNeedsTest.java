package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.model.Permission;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The permissions that each kind declares, without those for the definition and its inputs. */
final class DefinitionNeedsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ChangeSource | mysql: {address: 'DB.a:3306', user: u, passwordFile: pw, tls: {certificateFile: ca}}, tables: [a.b] | read secret/pw@db.a:3306, read secret/ca@db.a:3306
          ChangeSource | mariadb: {address: 'db:1', user: '${file:u}', passwordFile: pw}, tables: [a.b] | manage cluster, read secret/pw@db:1
          Sink | from: s, namespaces: {} | manage namespace/x-*
          Sink | from: s, tables: [a.Order_Lines, a.c], namespaces: {} | manage namespace/x-order-lines, manage namespace/x-c
          Sink | from: s, tables: [a.b*], namespaces: {name: '{table}-copy'} | manage namespace/*
          Sink | from: s, tables: [my_db.*, 'b*.c'], namespaces: {name: 'm-{database}-{table}'} | manage namespace/m-my-db-*, manage namespace/m-*
          Sink | from: s, redis: {address: '[::1]:6379', key: key.id} | write address/[::1]:6379
          Sink | from: s, redis: {address: 'r:1', key: key.id, passwordFile: pw} | read secret/pw@r:1
          Sink | from: s, redis: {address: 'r:1', key: key.id, tls: {certificateFile: ca}} | write address/r:1, read secret/ca@r:1
          Sink | from: s, memcached: {addresses: ['m:1', 'n:2'], key: key.id} | write address/m:1, write address/n:2
          Sink | from: s, openSearch: {url: 'http://o'} | write address/o:80
          Sink | from: Segment/g, openSearch: {url: 'http://o'} | read namespace/g, write address/o:80
          Sink | view: v, openSearch: {url: 'https://o', user: u, passwordFile: pw} | read namespace/v, read secret/pw@o:443
          Sink | from: s, tables: [a.b], webhook: {url: 'http://h:81?a=b', secretFile: k} | read secret/k@h:81
          Sink | from: View/v, webhook: {url: 'https://H/a', secretFile: k, certificateFile: ca, store: true} | read namespace/v, read secret/k@h:443, read secret/ca@h:443, manage namespace/x
          Verification | sink: s | manage Sink/s
          View | from: s, table: a.b, class: a.B | manage namespace/x, read plugin/a.B
          Signal | topic: t, history: [old/*.json], class: a.B, protobuf: {file: a.desc, message: M} | manage namespace/x, read topic/t, read history/old/*.json, read plugin/a.B, read plugin/a.desc
          Signal | topic: t, id: event.id, history: ['s3://lake/a*'], s3: {region: eu-west-1, defaultCredentials: true} | manage namespace/x, read topic/t, read history/s3://lake/a*, read secret/(aws-default)@s3.eu-west-1.amazonaws.com:443
          Signal | topic: t, id: event.id, history: ['s3://lake/a'], s3: {region: eu-west-1, endpoint: 'http://M:9', accessKeyIdFile: i, secretAccessKeyFile: k} | manage namespace/x, read topic/t, read history/s3://lake/a, read secret/k@m:9, read secret/i@m:9
          Signal | signal: s, join: {topic: t, latest: true, schemaRegistry: {url: 'http://r:81/api'}} | manage namespace/x, read namespace/s, read topic/t, write address/r:81
          Segment | topic: t, enter: 'true', lasts: 1d | manage namespace/x, read topic/t, manage namespace/x-members
          Session | gap: 1m, sources: [{topic: t}, {topic: u}], schemaRegistry: {url: 'https://r', user: u, passwordFile: pw} | manage namespace/x, read topic/t, read secret/pw@r:443, read topic/u
          MergeQueue | repository: 'https://g/r', checks: [{name: ci}] | manage namespace/x-checks
          Connector | class: Any | manage cluster
          KafkaSource | addresses: ['a:1', 'B:2'], topics: [t] | write address/a:1, write address/b:2
          KafkaSource | addresses: ['a:1'], topics: [t], tls: {certificateFile: ca}, clientKeyFile: key, sasl: {mechanism: plain, user: u, passwordFile: pw} | read secret/pw@a:1, read secret/ca@a:1, read secret/key@a:1
          KafkaSource | addresses: ['a:1'], topics: [t], tls: {}, clientKeyFile: key | read secret/key@a:1
          Signal | topic: web/t | manage namespace/x, read topic/web/t
          """)
  void aDefinitionNeedsEverythingThatItUses(String kind, String spec, String expected) {
    assertEquals(expected, needs(DefinitionKinds.byName().get(kind), spec));
  }

  private static <T> String needs(DefinitionKind<T> kind, String spec) {
    T read = Definitions.readStored(LeastPrivilege.definition(kind.name(), "x", spec), kind);
    return kind.needs("x", read).toList().stream()
        .map(Permission::toString)
        .collect(Collectors.joining(", "));
  }
}
