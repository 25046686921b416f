package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.Endpoint;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each kind declares that it reads and writes. */
final class DefinitionEndpointsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ChangeSource | mysql: {address: 'db:1', user: u, passwordFile: pw}, tables: [a.b, a.c*] | mysql db:1 -> table x:a.b, table x:a.c*
          ChangeSource | postgresql: {address: 'db:1', database: d, user: u, passwordFile: pw}, tables: [a.b] | postgresql db:1/d -> table x:a.b
          ChangeSource | dynamodb: {region: eu-west-1, defaultCredentials: true}, tables: [dynamodb.t] | dynamodb eu-west-1 -> table x:dynamodb.t
          ChangeSource | namespace: carts | namespace carts -> table x:namespace.carts
          Sink | from: s, namespaces: {} | table s:*.* ->
          Sink | from: s, tables: [a.b], redis: {address: 'r:1', key: key.id} | table s:a.b -> redis r:1
          Sink | view: v, memcached: {addresses: ['m:1', 'n:2'], key: key.id} | -> memcached m:1, memcached n:2
          Sink | view: v, openSearch: {url: 'http://o'} | -> opensearch http://o
          Sink | view: v, webhook: {url: 'https://h/token', secretFile: k} | -> webhook h:443
          View | from: s, table: a.b, joins: [{from: t, one: c.d, by: e}] | table s:a.b, table t:c.d ->
          Signal | signal: s, join: {topic: t, latest: true} | topic t ->
          KafkaSource | addresses: ['a:1', 'b:2'], topics: [t, u] | kafka a:1 -> topic x/t, topic x/u
          Session | gap: 1m, sources: [{topic: t}, {topic: u}] | topic t, topic u ->
          MergeQueue | repository: 'https://u:secret@g/r', checks: [{name: ci}] | -> repository https://***@g/r
          """)
  void aDefinitionNamesItsEndpoints(String kind, String spec, String expected) {
    assertEquals(expected, endpoints(DefinitionKinds.byName().get(kind), spec));
  }

  private static <T> String endpoints(DefinitionKind<T> kind, String spec) {
    T read = Definitions.readStored(LeastPrivilege.definition(kind.name(), "x", spec), kind);
    return (text(kind.reads(read)) + " -> " + text(kind.writes("x", read))).strip();
  }

  private static String text(List<Endpoint> endpoints) {
    return endpoints.stream()
        .map(
            e ->
                e.getType()
                    + " "
                    + (e.getSource().isEmpty() ? "" : e.getSource() + ":")
                    + e.getName())
        .collect(Collectors.joining(", "));
  }
}
