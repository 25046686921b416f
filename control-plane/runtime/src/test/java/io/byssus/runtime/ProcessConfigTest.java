package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigFile;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.YamlDocument;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessConfigTest {
  private static final HostPort LISTEN = new HostPort("127.0.0.1", 7400);
  private static final HostPort METRICS = new HostPort("127.0.0.1", 7480);

  @Test
  void listensOnLoopbackAndAdvertisesTheSameUnlessToldOtherwise() {
    assertEquals(new ProcessConfig(LISTEN, LISTEN, METRICS, Optional.empty()), read(""));
  }

  @Test
  void refusesToBeReachedFromElsewhereUnlessTheFileSaysInsecure() {
    String open = "listen: 192.0.2.7:7400\nmetrics-listen: 0.0.0.0:9000\n";
    var refused = assertThrows(ConfigException.class, () -> read(open));
    assertEquals(2, refused.problems().size(), refused::getMessage);
    assertTrue(
        refused.getMessage().contains("line 1: listen: 192.0.2.7:7400"), refused::getMessage);
    assertTrue(refused.getMessage().contains("line 2: metrics-listen: 0.0.0.0:9000"));
    assertEquals(new HostPort("192.0.2.7", 7400), read(open + "insecure: true").listen());
  }

  @Test
  void aWildcardNeedsAnAddressToTellOthers() {
    String wildcard = "listen: 0.0.0.0:7400\ninsecure: true\n";
    var refused = assertThrows(ConfigException.class, () -> read(wildcard));
    assertTrue(refused.getMessage().contains("advertise: missing"), refused::getMessage);
    var config = read(wildcard + "advertise: 192.0.2.7:7400\n");
    assertEquals(new HostPort("192.0.2.7", 7400), config.advertise());
  }

  @Test
  void aHostWithoutAnAddressIsNamed() {
    var refused =
        assertThrows(ConfigException.class, () -> read("listen: no-such-host.invalid:7400"));
    assertEquals(1, refused.problems().size(), refused::getMessage);
    assertTrue(refused.getMessage().contains("no-such-host.invalid"), refused::getMessage);
  }

  @Test
  void onlyEnforcementProtectsAnAddressBeyondLoopback() throws Exception {
    HostPort open = new HostPort("192.0.2.7", 7400);
    assertFalse(read("").isUnprotected(LISTEN));
    assertTrue(read("insecure: true").isUnprotected(open));
    assertTrue(read("security: {directory: tls, mode: permissive}").isUnprotected(open));
    assertFalse(read("security: {directory: tls}").isUnprotected(open));
  }

  @Test
  void theSecurityOptionReplacesOnlyTheDirectory(@TempDir Path directory) throws Exception {
    Path tls = Path.of("tls/server-1");
    Map.of(
            "", SecurityMode.ENFORCE,
            "listen: 192.0.2.7:7400", SecurityMode.ENFORCE,
            "security: {mode: prepare}", SecurityMode.PREPARE,
            "security: {directory: other, mode: permissive}", SecurityMode.PERMISSIVE)
        .forEach(
            (yaml, mode) -> {
              Path file =
                  assertDoesNotThrow(() -> Files.writeString(directory.resolve("a.yaml"), yaml));
              assertEquals(
                  Optional.of(new SecurityConfig(tls.toAbsolutePath(), mode, false)),
                  new ConfigFile(file, Optional.of(tls))
                      .read(r -> ProcessConfig.read(r, LISTEN, METRICS))
                      .security());
            });
  }

  private static ProcessConfig read(String yaml) {
    return ConfigReader.read(
        new YamlDocument(1, yaml), r -> ProcessConfig.read(r, LISTEN, METRICS));
  }
}
