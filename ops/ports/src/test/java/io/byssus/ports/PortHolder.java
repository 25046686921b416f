package io.byssus.ports;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;

/** Reserves the first port for a given time, prints it, and holds it until stdin is closed. */
final class PortHolder {
  private PortHolder() {}

  public static void main(String[] args) throws IOException {
    try (FreePorts ports = new FreePorts(InstantSource.fixed(Instant.parse(args[0])))) {
      System.out.println(ports.next());
      System.in.read();
    }
  }
}
