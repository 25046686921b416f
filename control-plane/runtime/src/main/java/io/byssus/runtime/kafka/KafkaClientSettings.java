package io.byssus.runtime.kafka;

import java.util.HashMap;
import java.util.Map;

/**
 * What every client of Kafka has in common: producers, consumers and those for administration.
 *
 * <p><b>Metadata.</b> A broker that is cut off from its controllers goes on to name itself as the
 * leader of its partitions, and answers reads of their ends, long after others lead them. A client
 * hears of the new leader only with new metadata, from another broker. Kafka's default is to ask
 * every five minutes; ours is seconds, for some 50 bytes a partition each time. Producers and
 * consumers never go back to metadata with an older leader epoch. The client for administration
 * does not look at epochs: see {@link LogIdentityCheck}.
 *
 * <p><b>Brokers that are gone.</b> Where no known broker gives metadata any more, clients begin
 * again with the bootstrap addresses (KIP-899, KIP-1102). A host that vanished takes a connection
 * attempt with it for seconds, during which no other host is tried.
 */
public final class KafkaClientSettings {
  /** The oldest that the leaders are that a client knows, while brokers answer. */
  static final int METADATA_AGE_MILLIS = 5_000;

  private static final int BEGIN_AGAIN_MILLIS = 15_000;
  private static final int CONNECT_MILLIS = 3_000;
  private static final int LONGEST_CONNECT_MILLIS = 10_000;

  private KafkaClientSettings() {}

  /**
   * The settings of one client.
   *
   * @param bootstrapServers {@code host:port,…}
   * @param users the operator's, which replace the common ones
   * @param own the client's, which replace both
   */
  public static Map<String, Object> of(
      String bootstrapServers, Map<String, String> users, Map<String, Object> own) {
    Map<String, Object> all = new HashMap<>();
    all.put("metadata.max.age.ms", METADATA_AGE_MILLIS);
    all.put("metadata.recovery.strategy", "rebootstrap");
    all.put("metadata.recovery.rebootstrap.trigger.ms", BEGIN_AGAIN_MILLIS);
    all.put("socket.connection.setup.timeout.ms", CONNECT_MILLIS);
    all.put("socket.connection.setup.timeout.max.ms", LONGEST_CONNECT_MILLIS);
    all.put("reconnect.backoff.ms", 50);
    all.put("reconnect.backoff.max.ms", 1_000);
    all.put("enable.metrics.push", false);
    all.putAll(users);
    all.put("bootstrap.servers", bootstrapServers);
    all.putAll(own);
    return all;
  }
}
