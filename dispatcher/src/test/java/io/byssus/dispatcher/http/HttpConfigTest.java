package io.byssus.dispatcher.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.dispatcher.DispatcherConfig;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigReader;
import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HttpConfigTest {
  @TempDir private Path folder;

  private Optional<HttpConfig> read(String settings) throws IOException {
    String required =
        "node-id: d\ncontrol-plane: ['127.0.0.1:7402']\nkafka: {bootstrap: '127.0.0.1:9092'}\n";
    return ConfigReader.read(
            Files.writeString(folder.resolve("d.yaml"), required + settings),
            DispatcherConfig::read)
        .http();
  }

  @Test
  void thePortIsOffUnlessItHasAnAddress() throws IOException {
    assertEquals(Optional.empty(), read(""));
  }

  @Test
  void byDefaultOnlyTheAdvertisedNameAndNoOtherOriginIsAccepted() throws IOException {
    assertEquals(
        Optional.of(
            new HttpConfig(
                new HostPort("127.0.0.1", 7405), List.of("d.example"), List.of(), 1_024)),
        read("http-listen: 127.0.0.1:7405\nadvertise: d.example:7400"));
  }

  @Test
  void anExposedPortRequiresSecurityOrConsentAndOriginsHaveNoWildcard() throws IOException {
    String exposed = "http-listen: 0.0.0.0:7405\n";

    String problems =
        assertThrows(ConfigException.class, () -> read(exposed + "http-origins: ['*']"))
            .getMessage();

    assertTrue(problems.contains("http-listen: 0.0.0.0:7405 is reachable"), problems);
    assertTrue(problems.contains("http-origins"), problems);
    assertTrue(read(exposed + "insecure: true").isPresent());
    assertTrue(read(exposed + "security: {directory: tls}").isPresent());
  }
}
