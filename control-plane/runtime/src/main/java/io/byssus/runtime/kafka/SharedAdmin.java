package io.byssus.runtime.kafka;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * One user's handle on the admin clients that a process shares among all users with equal settings.
 * Closing a handle rejects its later calls. Its calls in flight continue until their timeout,
 * unless it was the last handle. Thread-safe.
 *
 * <p>An admin client sends one request at a time to each broker. Changes, which wait for Kafka's
 * controller, therefore use a second pool, so that they do not delay the reads of other users.
 */
final class SharedAdmin implements InvocationHandler {

  private static final String READS = "byssus-topics";
  private static final String CHANGES = "byssus-topic-changes";

  private record Key(KafkaClients kafka, Duration timeout, String clientId) {}

  private static final SharedClients<Key, AdminPool> CLIENTS =
      new SharedClients<>(
          key -> new AdminPool(() -> key.kafka().admin(key.clientId(), key.timeout())),
          AdminPool::close);

  private final KafkaClients kafka;
  private final Duration timeout;
  private final Map<Key, AdminPool> acquired = new HashMap<>();
  private boolean closed;

  private SharedAdmin(KafkaClients kafka, Duration timeout) {
    this.kafka = kafka;
    this.timeout = timeout;
  }

  /** Returns a handle whose calls fail after {@code timeout}. */
  static Admin open(KafkaClients kafka, Duration timeout) {
    var handle = new SharedAdmin(kafka, timeout);
    // Reports invalid settings now, as an unshared client does.
    handle.pool(READS);
    return (Admin)
        Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, handle);
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
    String name = method.getName();
    if (name.equals("close")) {
      close();
      return null;
    }
    if (method.getDeclaringClass() == Object.class) {
      return name.equals("equals") ? proxy == args[0] : method.invoke(this, args);
    }
    boolean reads = name.startsWith("list") || name.startsWith("describe");
    try {
      return pool(reads ? READS : CHANGES).start(admin -> method.invoke(admin, args));
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private synchronized AdminPool pool(String clientId) {
    if (closed) {
      throw new KafkaException("The admin client is closed");
    }
    return acquired.computeIfAbsent(new Key(kafka, timeout, clientId), CLIENTS::acquire);
  }

  private synchronized void close() {
    closed = true;
    acquired.keySet().forEach(CLIENTS::release);
    acquired.clear();
  }
}
