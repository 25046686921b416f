package io.byssus.changes.binlog;

import com.google.common.net.InetAddresses;
import io.debezium.relational.Column;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * INET4 and INET6 columns, which Debezium does not know: {@link TableStatements} declares them as
 * texts with a character set of this name.
 */
final class Addresses {
  static final String INET4 = "inet4";
  static final String INET6 = "inet6";

  private static final int MAPPED_ZEROS = 10;

  private Addresses() {}

  static boolean isAddress(Column column) {
    return INET4.equals(column.charsetName()) || INET6.equals(column.charsetName());
  }

  /** The text of a value: the server's, or the bytes from the binlog, without the last zeros. */
  static String text(Column column, Object value) {
    if (!(value instanceof byte[] stored)) {
      return value.toString();
    }
    byte[] address = Arrays.copyOf(stored, INET4.equals(column.charsetName()) ? 4 : 16);
    try {
      String text = InetAddresses.toAddrString(InetAddress.getByAddress(address));
      // Java makes an IPv4 address of those that are mapped into IPv6.
      return address.length == 16 && isMapped(address) ? "::ffff:" + text : text;
    } catch (UnknownHostException e) {
      throw new IllegalStateException("4 or 16 bytes are an address", e);
    }
  }

  private static boolean isMapped(byte[] address) {
    for (int i = 0; i < MAPPED_ZEROS; i++) {
      if (address[i] != 0) {
        return false;
      }
    }
    return address[MAPPED_ZEROS] == -1 && address[MAPPED_ZEROS + 1] == -1;
  }
}
