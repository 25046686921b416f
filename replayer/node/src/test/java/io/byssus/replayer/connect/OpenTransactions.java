package io.byssus.replayer.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.byssus.runtime.kafka.KafkaClients;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** Leaves a transaction open in partition 0 of a topic on a test's only broker. */
final class OpenTransactions {
  private static final byte[] TEXT = "uncommitted".getBytes(UTF_8);

  /** From version 12 on, the broker adds the partition to the coordinator's transaction. */
  private static final short PRODUCE_VERSION = 11;

  private OpenTransactions() {}

  /** The producer vanishes, and the transaction times out only after 15 minutes. */
  static void abandon(KafkaClients kafka, String topic) throws Exception {
    Map<String, Object> settings =
        Map.of("transactional.id", "abandoned-" + topic, "transaction.timeout.ms", 900_000);
    KafkaProducer<byte[], byte[]> producer = kafka.producer("abandoned", settings);
    try {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, 0, TEXT, TEXT)).get();
    } finally {
      // A close with a timeout would abort the transaction.
      producer.close(Duration.ZERO);
    }
  }

  /** No coordinator has a record of the transaction, so it never times out. */
  static void hang(KafkaClients kafka, String topic) throws Exception {
    try (Admin admin = kafka.admin("hanging")) {
      Node broker = admin.describeCluster().nodes().get().iterator().next();
      verifyTransactions(admin, false);
      await().atMost(Duration.ofMinutes(2)).until(() -> produce(broker, topic));
      verifyTransactions(admin, true);
    }
  }

  private static void verifyTransactions(Admin admin, boolean enabled) throws Exception {
    var setting = new ConfigEntry("transaction.partition.verification.enable", "" + enabled);
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                List.of(new AlterConfigOp(setting, AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  /** Returns whether the broker accepted the record. */
  private static boolean produce(Node broker, String topic) throws IOException {
    var partition =
        new ProduceRequestData.PartitionProduceData()
            .setRecords(
                MemoryRecords.withTransactionalRecords(
                    Compression.NONE, 1L << 40, (short) 0, 0, new SimpleRecord(TEXT, TEXT)));
    var data =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(60_000)
            .setTransactionalId("lost");
    data.topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(topic)
                .setPartitionData(List.of(partition)));
    var header = new RequestHeader(ApiKeys.PRODUCE, PRODUCE_VERSION, "hanging", 1);
    byte[] request =
        Utils.toArray(new ProduceRequest(data, PRODUCE_VERSION).serializeWithHeader(header));
    try (var socket = new Socket(broker.host(), broker.port())) {
      var out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(request.length);
      out.write(request);
      var in = new DataInputStream(socket.getInputStream());
      ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
      return AbstractResponse.parseResponse(response, header)
          .errorCounts()
          .containsKey(Errors.NONE);
    }
  }
}
