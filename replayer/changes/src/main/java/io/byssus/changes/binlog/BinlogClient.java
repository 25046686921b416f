package io.byssus.changes.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.network.SSLMode;
import com.github.shyiko.mysql.binlog.network.SSLSocketFactory;
import io.byssus.changes.database.UnreadableLogException;
import io.byssus.runtime.certs.TrustedCertificates;
import io.debezium.config.Configuration;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * The connection to the binlog. It ignores the TLS settings and the GTID set that Debezium gives
 * it, and passes MySQL's events through {@link MySqlEvents}.
 */
final class BinlogClient extends BinaryLogClient {
  private final List<EventListener> listeners = new CopyOnWriteArrayList<>();
  private final MySqlEvents mysql = new MySqlEvents(this::deliver);
  private volatile Thread receiver;
  private BinlogSocket socket;
  private boolean failed;

  /** A client for the server of a connector's configuration. */
  BinlogClient(Configuration config) {
    super(
        config.getString("database.hostname"),
        config.getInteger("database.port"),
        config.getString("database.user"),
        config.getString("database.password"));
    if (BinlogDatabase.usesTls(config.asMap())) {
      // The JDK verifies the host name. The library would compare with a reverse lookup.
      super.setSSLMode(SSLMode.REQUIRED);
      super.setSslSocketFactory(plain -> secure(plain, config));
    }
    super.setSocketFactory(this::newSocket);
    super.registerEventListener(this::receive);
  }

  private Socket newSocket() throws SocketException {
    socket = new BinlogSocket();
    return socket;
  }

  private static SSLSocket secure(Socket socket, Configuration config) throws SocketException {
    String pem = config.getString(BinlogDatabase.CERTIFICATES);
    String host = config.getString("database.hostname");
    try {
      SSLContext context =
          pem == null ? SSLContext.getDefault() : TrustedCertificates.sslContext(pem);
      var secure =
          (SSLSocket) context.getSocketFactory().createSocket(socket, host, socket.getPort(), true);
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secure.setSSLParameters(parameters);
      return secure;
    } catch (IOException | NoSuchAlgorithmException e) {
      throw (SocketException) new SocketException("TLS failed: " + e.getMessage()).initCause(e);
    }
  }

  /** Starts after these transactions instead of at a file and an offset. */
  void startAfter(String gtids) {
    super.setGtidSet(gtids);
  }

  /** Also interrupts a listener that waits for room in a queue which is no longer polled. */
  @Override
  public void disconnect() throws IOException {
    Thread listening = receiver;
    if (listening != null && !listening.equals(Thread.currentThread())) {
      listening.interrupt();
    }
    super.disconnect();
  }

  private void receive(Event event) {
    if (failed) {
      return;
    }
    EventType type = event.getHeader().getEventType();
    if (type == EventType.HEARTBEAT || type == EventType.XID) {
      socket.streaming();
    }
    receiver = Thread.currentThread();
    try {
      if (getMariaDB()) {
        deliver(event);
      } else {
        mysql.accept(event);
      }
    } catch (IOException | RuntimeException e) {
      // The library would log it and continue with the next event.
      failed = true;
      var failure = new UnreadableLogException("a binlog event could not be decoded", e);
      getLifecycleListeners().forEach(one -> one.onEventDeserializationFailure(this, failure));
    } finally {
      receiver = null;
    }
  }

  private void deliver(Event event) {
    // A compressed transaction may be only partly delivered when the task stops.
    if (isConnected()) {
      for (EventListener listener : listeners) {
        listener.onEvent(event);
      }
    }
  }

  @Override
  public void registerEventListener(EventListener listener) {
    listeners.add(listener);
  }

  @Override
  public void unregisterEventListener(EventListener listener) {
    listeners.remove(listener);
  }

  @Override
  public void setEventDeserializer(EventDeserializer events) {
    super.setEventDeserializer(events);
    mysql.readWith(events);
  }

  @Override
  public void setSSLMode(SSLMode ignored) {}

  @Override
  public void setSslSocketFactory(SSLSocketFactory ignored) {}

  @Override
  public void setGtidSet(String ignored) {}

  /** The client never reconnects, so it need not track GTIDs. */
  @Override
  protected void updateGtidSet(Event event) {}

  @Override
  protected void ensureGtidEventDataDeserializer() {}
}
