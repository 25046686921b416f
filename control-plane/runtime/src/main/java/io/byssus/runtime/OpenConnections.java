package io.byssus.runtime;

import io.netty.channel.Channel;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The connections of a port that takes a bounded number of them: where one comes that is too many,
 * the one goes that has been silent longest. To refuse the newcomer would be an answer to nobody's
 * question: clients keep connections that they do not need any more.
 *
 * <p>For the port's one thread.
 */
public final class OpenConnections {
  private final int most;
  private final Set<Channel> longestSilentFirst = new LinkedHashSet<>();
  private final Set<Channel> busy = new HashSet<>();

  public OpenConnections(int most) {
    this.most = most;
  }

  public void opened(Channel connection) {
    connection.closeFuture().addListener(closed -> used(connection));
    used(connection);
    if (longestSilentFirst.size() + busy.size() > most) {
      Iterator<Channel> eldest = longestSilentFirst.iterator();
      Channel silent = eldest.next();
      eldest.remove();
      silent.close();
    }
  }

  /** Something came on a connection, or an answer has gone out. */
  public void used(Channel connection) {
    busy.remove(connection);
    longestSilentFirst.remove(connection);
    if (connection.isOpen()) {
      longestSilentFirst.add(connection);
    }
  }

  /** Exempts a connection until its next use. If all are busy, a new connection is closed. */
  public void busy(Channel connection) {
    if (longestSilentFirst.remove(connection)) {
      busy.add(connection);
    }
  }
}
