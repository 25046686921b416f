package io.byssus.runtime.net;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class ResolvedNamesTest {
  /** The cache returns the same instance, and a lookup creates a new one. */
  @Test
  @SuppressWarnings("AddressSelection")
  void aForgottenNameIsResolvedAgain() throws Exception {
    ResolvedNames.forget("localhost");
    InetAddress cached = InetAddress.getByName("localhost");
    assertSame(cached, InetAddress.getByName("localhost"));
    ResolvedNames.forget("localhost");
    assertNotSame(cached, InetAddress.getByName("localhost"));
  }
}
