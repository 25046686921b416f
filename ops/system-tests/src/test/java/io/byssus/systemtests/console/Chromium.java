package io.byssus.systemtests.console;

import io.byssus.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.remote.RemoteWebDriver;

/** A headless Chromium with the screen of a small laptop, which can reach only loopback. */
record Chromium(ChromeDriverService service, RemoteWebDriver driver) implements AutoCloseable {
  private static final int WIDTH = 1366;
  private static final int HEIGHT = 768;

  static Chromium start() {
    ChromeOptions options = options();
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(new File(Program.CHROMIUM.require("chromedriver")))
            .usingAnyFreePort()
            .build();
    try {
      service.start();
      RemoteWebDriver driver = new RemoteWebDriver(service.getUrl(), options, false);
      int toolbars = ((Number) driver.executeScript("return outerHeight - innerHeight")).intValue();
      driver.manage().window().setSize(new Dimension(WIDTH, HEIGHT + toolbars));
      return new Chromium(service, driver);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      service.stop();
      throw e;
    }
  }

  private static ChromeOptions options() {
    ChromeOptions options = new ChromeOptions().setBinary(Program.CHROMIUM.require());
    options.addArguments(
        "--headless",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-background-networking",
        "--disable-component-update",
        "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    if (System.getProperty("user.name").equals("root")) {
      // Chromium refuses to start its sandbox as root.
      options.addArguments("--no-sandbox");
    }
    // Each cluster with security has its own certificate authority.
    options.setAcceptInsecureCerts(true);
    options.setCapability("goog:loggingPrefs", Map.of("browser", "WARNING"));
    return options;
  }

  @Override
  public void close() {
    try {
      driver.quit();
    } finally {
      service.stop();
    }
  }
}
