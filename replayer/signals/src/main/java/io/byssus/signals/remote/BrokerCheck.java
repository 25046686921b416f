package io.byssus.signals.remote;

import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Checks that Kafka brokers respond at some addresses, before a client connects to them. Kafka's
 * clients take the first four bytes of any response as its size, and allocate it: a TLS alert costs
 * 350 MB, and an HTTP response 1.2 GB. They also report a refused connection only as a timeout.
 */
final class BrokerCheck {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int MAX_RESPONSE_BYTES = 1 << 20;
  private static final int TLS_ALERT = 0x15;

  /** An ApiVersions request of version 0, which needs no login: size, key, version, id, client. */
  private static final byte[] REQUEST =
      ByteBuffer.allocate(14)
          .putInt(10)
          .putShort((short) 18)
          .putShort((short) 0)
          .putInt(1)
          .putShort((short) 0)
          .array();

  private BrokerCheck() {}

  /** Throws a {@link KafkaException} if no address responds, or if one is not a Kafka listener. */
  static void require(KafkaClients kafka) {
    Optional<SSLContext> tls = tls(kafka);
    String[] addresses = kafka.bootstrapServers().split(",", -1);
    List<String> failures = new ArrayList<>();
    for (String address : addresses) {
      try {
        int size = responseSize(HostPort.parse(address).orElseThrow(), tls);
        if (size < 0 || size > MAX_RESPONSE_BYTES) {
          throw new KafkaException(
              size >>> 24 == TLS_ALERT
                  ? address + " expects TLS; set 'tls'"
                  : address + " is not a Kafka broker; correct 'addresses'");
        }
      } catch (UnknownHostException e) {
        failures.add(address + ": unknown host");
      } catch (EOFException e) {
        failures.add(address + ": the connection was closed");
      } catch (IOException e) {
        failures.add(address + ": " + e.getMessage());
      }
    }
    if (failures.size() == addresses.length) {
      throw new KafkaException(
          "cannot connect to "
              + String.join(", ", failures)
              + "; check the network, 'addresses' and 'tls'");
    }
  }

  private static Optional<SSLContext> tls(KafkaClients kafka) {
    if (!kafka.properties().get("security.protocol").endsWith("SSL")) {
      return Optional.empty();
    }
    try (var factory = new DefaultSslEngineFactory()) {
      factory.configure(new AdminClientConfig(kafka.with(Map.of())).values());
      return Optional.of(factory.sslContext());
    } catch (KafkaException e) {
      throw new KafkaException(
          "'certificateFile' or 'clientKeyFile' is not a valid PEM file: " + e.getMessage());
    }
  }

  private static int responseSize(HostPort address, Optional<SSLContext> tls) throws IOException {
    try (var plain = new Socket()) {
      plain.connect(address.toSocketAddress(), TIMEOUT_MILLIS);
      plain.setSoTimeout(TIMEOUT_MILLIS);
      try (Socket socket = tls.isPresent() ? encrypted(plain, address, tls.get()) : plain) {
        socket.getOutputStream().write(REQUEST);
        return new DataInputStream(socket.getInputStream()).readInt();
      }
    }
  }

  private static Socket encrypted(Socket plain, HostPort address, SSLContext tls)
      throws IOException {
    var socket =
        (SSLSocket)
            tls.getSocketFactory().createSocket(plain, address.host(), address.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }
}
