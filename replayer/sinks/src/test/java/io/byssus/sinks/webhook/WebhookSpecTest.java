package io.byssus.sinks.webhook;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.InetAddresses;
import io.byssus.clustermap.Lineage;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.Ancestor;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.kind.SinkKind;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Parses definitions and addresses; nothing here connects or resolves a name. */
class WebhookSpecTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          from: View/v | url: 'ftp://h/' | an http or https URL
          from: View/v | url: 'https://u:p@h/' | without credentials
          from: View/v | url: 'http://169.254.1.2/a' | not link-local
          from: View/v | url: 'http://[fe80::1]:81/' | not link-local
          from: View/v | url: 'http://h', body: {a: 'other.x'} | undeclared reference
          from: View/v | url: 'http://h', store: true, replay: true | already sends every row
          from: shop | url: 'http://h' | exactly one table
          from: shop, tables: ['a.*'] | url: 'http://h' | exactly one table
          """)
  void anInvalidDefinitionIsRefused(String input, String webhook, String problem) {
    String message = assertThrows(RuntimeException.class, () -> read(input, webhook)).getMessage();
    assertTrue(message.contains(problem), message);
  }

  @Test
  void aWebhookWritesOutsideAndHasATableOnlyIfItStores() {
    SinkSpec notifying = read("from: Segment/s", "url: 'http://h'");
    assertTrue(SinkKind.KIND.writesOutside(notifying));
    assertTrue(notifying.whyNoTable().isPresent());
    assertFalse(read("from: Segment/s", "url: 'http://h', store: true").whyNoTable().isPresent());
  }

  @Test
  void aRestoredClusterStartsNothingBeforeItsTakeOver() {
    Ancestor original = Ancestor.newBuilder().setClusterId("original").build();
    var lineage = new Lineage("restored", List.of(original), List.of(), false, false);
    var ownership = new Ownership(lineage, "c", Map.of());
    var context =
        new ReplayerContext(
            "c",
            () -> ownership,
            null,
            null,
            null,
            null,
            null,
            null,
            Optional.empty(),
            Optional.empty(),
            () -> {});
    SinkSpec spec = read("from: Segment/s", "url: 'http://h'");
    var generation =
        new RunnableGeneration(
            2,
            new DefinitionName("Sink", "x"),
            spec,
            Map.of(spec.from(), 1),
            GenerationState.SERVING,
            false,
            0);
    assertThrows(TakeOverRequiredException.class, () -> WebhookRun.start(generation, context));
  }

  @ParameterizedTest
  @ValueSource(strings = {"169.254.1.2", "fe80::1", "::ffff:169.254.1.2"})
  void aHostIsRefusedIfAnyOfItsAddressesIsLinkLocal(String address) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    assertTrue(ReceiverAddress.refusal(loopback).isEmpty());
    assertTrue(ReceiverAddress.refusal(loopback, InetAddresses.forString(address)).isPresent());
  }

  private static SinkSpec read(String input, String webhook) {
    String yaml =
        """
        apiVersion: byssus/v1
        kind: Sink
        metadata: {name: x}
        spec: {%s, webhook: {secretFile: k, %s}}
        """
            .formatted(input, webhook);
    return Definitions.readStored(yaml, SinkKind.KIND);
  }
}
