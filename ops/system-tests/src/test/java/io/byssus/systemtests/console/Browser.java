package io.byssus.systemtests.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * Operates the console as a user does. Register it in a static field; each class has its own
 * Chromium, and is skipped if Chromium is not installed.
 *
 * <p>A test fails if the browser logs an error or a warning. That includes uncaught exceptions,
 * violations of the content security policy, and failed requests that the test has not {@linkplain
 * #allowFailure allowed}. A failed test leaves a screenshot in {@code target/screenshots}.
 *
 * <p>Methods take CSS selectors, and wait until the element that they need exists.
 */
public final class Browser implements BeforeAllCallback, AfterEachCallback {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** A modal dialog makes the rest of the page inert. */
  private static final String FIND =
      """
      const [within, kinds, name] = arguments;
      const dialog = document.querySelector('dialog[open]');
      return [...document.querySelectorAll(`:is(${within}) :is(${kinds})`)].find((element) =>
          element.checkVisibility() && !element.disabled && (!dialog || dialog.contains(element))
          && [element.textContent.trim(), element.ariaLabel, element.name].includes(name));
      """;

  private final List<String> allowedFailures = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private RemoteWebDriver driver;

  @Override
  public void beforeAll(ExtensionContext context) {
    driver =
        context
            .getStore(Namespace.create(Browser.class))
            .computeIfAbsent(Chromium.class, absent -> Chromium.start(), Chromium.class)
            .driver();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try {
      if (context.getExecutionException().isPresent()) {
        screenshot("failed-" + context.getRequiredTestMethod().getName());
      }
      script("if (location.host) { sessionStorage.clear(); localStorage.clear(); }");
      driver.get("about:blank");
      assertEquals(List.of(), takeErrors(), "errors in the browser's console");
    } finally {
      allowedFailures.clear();
    }
  }

  /** Loads an address, such as {@code URL/#/data}, as if it were pasted into a new tab. */
  public void open(String address) {
    driver.get("about:blank");
    driver.get(address);
  }

  /** The current address. */
  public String address() {
    return driver.getCurrentUrl();
  }

  /** Clicks the link, button or field that has this text or label. */
  public void click(String name) {
    click("body", name);
  }

  /** Clicks the link, button or field that has this text or label, inside of an element. */
  public void click(String within, String name) {
    await(() -> find(within, "a, button, summary, input", name).click());
  }

  /** Replaces the text of the field that has this label or name, and leaves the focus there. */
  public void type(String name, CharSequence... keys) {
    await(
        () -> {
          WebElement field = find("body", "input, textarea", name);
          field.sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE);
          field.sendKeys(keys);
        });
  }

  /** Presses keys on the element that has the focus. */
  public void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** Returns the rendered text of each matching element, without waiting. */
  public List<String> texts(String selector) {
    List<?> texts =
        (List<?>)
            script(
                "return [...document.querySelectorAll(arguments[0])]"
                    + ".map((element) => element.innerText ?? element.textContent)",
                selector);
    return texts.stream().map(String.class::cast).toList();
  }

  /** Waits until one of the matching elements contains all parts. */
  public void awaitText(String selector, String... parts) {
    await(
        () -> {
          List<String> texts = texts(selector);
          assertTrue(
              texts.stream().anyMatch(text -> List.of(parts).stream().allMatch(text::contains)),
              () -> "no " + selector + " contains " + List.of(parts) + ": " + texts);
        });
  }

  /** Waits until no matching element contains the part. */
  public void awaitNoText(String selector, String part) {
    await(
        () ->
            assertFalse(
                texts(selector).stream().anyMatch(text -> text.contains(part)),
                () -> selector + " contains " + part));
  }

  /** Waits until exactly this many elements match. */
  public void awaitCount(String selector, int count) {
    String counting = "return document.querySelectorAll(arguments[0]).length";
    await(() -> assertEquals((long) count, script(counting, selector), selector));
  }

  /** Repeats an assertion until it passes. */
  public void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .failFast(() -> assertEquals(List.of(), errors(), "errors in the browser's console"))
        // A refresh can replace an element between finding and clicking it.
        .ignoreExceptionsInstanceOf(WebDriverException.class)
        .untilAsserted(assertion);
  }

  /** Runs the body of a function in the page, and returns its result, or that of its promise. */
  public Object script(String body, Object... arguments) {
    return driver.executeScript(body, arguments);
  }

  /**
   * Allows requests to fail for the rest of this test.
   *
   * @param method the end of their path, such as {@code KvService/Get}; empty for all requests
   */
  public void allowFailure(String method) {
    allowedFailures.add(method + " - Failed to load resource");
  }

  /** Saves the visible part of the page as {@code target/screenshots/NAME.png}. */
  public void screenshot(String name) {
    try {
      Path folder = Files.createDirectories(Path.of("target", "screenshots"));
      Files.write(folder.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the errors so far, which then no longer fail the test. */
  List<String> takeErrors() {
    List<String> taken = List.copyOf(errors());
    errors.clear();
    return taken;
  }

  private List<String> errors() {
    for (LogEntry entry : driver.manage().logs().get(LogType.BROWSER)) {
      if (allowedFailures.stream().noneMatch(entry.getMessage()::contains)) {
        errors.add(entry.getMessage());
      }
    }
    return errors;
  }

  private WebElement find(String within, String kinds, String name) {
    Object element = script(FIND, within, kinds, name);
    assertTrue(element != null, () -> "no '" + name + "' in " + texts(within));
    return (WebElement) element;
  }
}
