package io.byssus.systemtests.remote;

import io.byssus.kafka.KafkaNodeMain;
import io.byssus.kafka.KafkaNodeSettings;
import io.byssus.ports.FreePorts;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.testkit.TestCertificate;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.ProxyLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A company's Kafka cluster in this JVM, with TLS, logins and an authorizer. Byssus logs in through
 * a link that can be cut; the test's own clients have a direct connection and all rights.
 */
final class OtherKafka implements AutoCloseable {
  static final String USER = "byssus";

  /** It has characters that JAAS and Kafka Connect interpret. */
  static final String PASSWORD = "pass\"; \\word ${file:x}";

  static final String PLAIN_PASSWORD = "plain-password";

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final TestCertificate certificate;
  private final FaultProxy link;
  private final int mutualPort;
  private final KafkaClients direct;
  private final Topics topics;
  private final Path logs;
  private final Callable<AutoCloseable> brokerStart;
  private AutoCloseable runningBroker;

  OtherKafka(Path folder) throws Exception {
    certificate = TestCertificate.create(folder, "ip:127.0.0.1");
    var ports = new FreePorts();
    parts.push(ports);
    int client = ports.next();
    int controller = ports.next();
    mutualPort = ports.next();
    var broker =
        new KafkaNodeSettings.Broker(1, client, client, ports.next(), controller, controller);
    var proxies = new ProxyLoop();
    parts.push(proxies);
    link = proxies.open(loopback(0), loopback(broker.login()));
    Map<String, String> settings = KafkaNodeSettings.broker(folder.resolve("broker"), broker);
    secure(settings, broker.login());
    String id = Uuid.randomUuid().toString();
    parts.push(
        start(
            folder,
            KafkaNodeSettings.controller(folder.resolve("controller"), List.of(broker)),
            id));
    logs = Path.of(settings.get("log.dirs"));
    brokerStart = () -> start(folder, settings, id);
    runningBroker = brokerStart.call();
    parts.push(() -> runningBroker.close());
    direct = new KafkaClients("127.0.0.1:" + client);
    topics = direct.topics("other");
    parts.push(topics);
    var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096);
    var user = new UserScramCredentialUpsertion(USER, scram, PASSWORD);
    Topics.get(topics.admin().alterUserScramCredentials(List.of(user)).all(), "create the user");
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress("127.0.0.1", port);
  }

  private void secure(Map<String, String> settings, int loginPort) throws IOException {
    String mutual = ",MUTUAL://" + mutualAddress();
    settings.merge("listeners", mutual, String::concat);
    settings.compute(
        "advertised.listeners",
        (key, all) -> all.replace(":" + loginPort, ":" + link.port()) + mutual);
    settings.compute(
        "listener.security.protocol.map",
        (key, all) -> all.replace("SASL_PLAINTEXT", "SASL_SSL") + ",MUTUAL:SSL");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,PLAIN");
    settings.put(
        "listener.name.login.scram-sha-512.sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required;");
    settings.put(
        "listener.name.login.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"%s\";"
            .formatted(USER, PLAIN_PASSWORD));
    settings.put("listener.name.mutual.ssl.client.auth", "required");
    settings.put("ssl.principal.mapping.rules", "RULE:^CN=test$/" + USER + "/");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.key", Files.readString(certificate.key()));
    settings.put("ssl.keystore.certificate.chain", Files.readString(certificate.certificate()));
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", Files.readString(certificate.certificate()));
    settings.put("auto.create.topics.enable", "true");
  }

  private static AutoCloseable start(Path folder, Map<String, String> settings, String id)
      throws IOException {
    var properties = new Properties();
    properties.putAll(settings);
    Path file = folder.resolve(settings.get("process.roles") + ".properties");
    try (var out = Files.newOutputStream(file)) {
      properties.store(out, null);
    }
    return KafkaNodeMain.embed(file, id);
  }

  /**
   * Restarts the broker without a partition's records, like an unclean election of an empty
   * replica.
   */
  void loseRecords(TopicPartition partition) throws Exception {
    runningBroker.close();
    try (var files =
        Files.newDirectoryStream(logs.resolve(partition.toString()), "{0*,leader-epoch*}")) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    runningBroker = brokerStart.call();
  }

  /** Writes the files of the manual's example, {@code web-key.pem} and {@code web-plain}. */
  void writeSecrets(Path secrets) throws IOException {
    String pem = Files.readString(certificate.certificate());
    Files.writeString(Files.createDirectories(secrets).resolve("web-ca.pem"), pem);
    Files.writeString(secrets.resolve("web-key.pem"), Files.readString(certificate.key()) + pem);
    Files.writeString(secrets.resolve("web-password"), PASSWORD + "\n");
    Files.writeString(secrets.resolve("web-plain"), PLAIN_PASSWORD);
  }

  /** Gives the user one right on a topic. */
  void allow(String topic, AclOperation right) {
    var binding =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
            new AccessControlEntry("User:" + USER, "*", right, AclPermissionType.ALLOW));
    Topics.get(topics.admin().createAcls(List.of(binding)).all(), "grant a right");
  }

  /** The listener with TLS and SASL, behind the {@link #link}. */
  String address() {
    return "127.0.0.1:" + link.port();
  }

  /** The listener with mutual TLS. */
  String mutualAddress() {
    return "127.0.0.1:" + mutualPort;
  }

  FaultProxy link() {
    return link;
  }

  KafkaClients direct() {
    return direct;
  }

  Topics topics() {
    return topics;
  }

  @Override
  public void close() throws IOException {
    try {
      while (!parts.isEmpty()) {
        parts.pop().close();
      }
    } catch (Exception e) {
      throw new IOException("Failed to stop Kafka", e);
    }
  }
}
