package io.byssus.systemtests.graph;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.RefusedException;
import io.byssus.client.ResultCondition;
import io.byssus.client.ResultReport;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.model.ErrorCode;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.function.Executable;

/** Assertions on the conditions of the view pages, the aggregate totals and some mirrors. */
record ReadConditions(ByssusClient client, TestCluster cluster) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Key ABSENT = Key.of("404");

  /** A report of a read that finds nothing. */
  ResultReport of(String namespace) {
    var report = new ResultReport();
    assertEquals(
        Optional.empty(),
        client.namespace(namespace).get(ABSENT, ReadOptions.defaults().withResultReport(report)));
    return report;
  }

  void await(String namespace, ResultCondition.Code code) {
    Awaitility.await(namespace)
        .atMost(TIMEOUT)
        .until(
            () -> of(namespace).condition(),
            found -> found.map(ResultCondition::code).equals(Optional.of(code)));
  }

  /** Waits until some namespaces have no condition, and include the commits up to now. */
  void awaitCurrent(String... namespaces) {
    Instant start = Instant.now();
    for (String namespace : namespaces) {
      Awaitility.await(namespace)
          .atMost(TIMEOUT)
          .ignoreExceptionsMatching(
              e -> e instanceof RefusedException held && held.code() == ErrorCode.RESULT_HELD)
          .until(
              () -> {
                Duration elapsed = Duration.between(start, Instant.now());
                ResultReport report = of(namespace);
                return report.condition().isEmpty()
                    && report.age().filter(age -> age.compareTo(elapsed) < 0).isPresent();
              });
    }
  }

  /** A wait that did not fail at once would fail with another code. */
  void assertWaitFails(String namespace, ResultCondition.Code code, String reason) {
    var held = assertThrows(RefusedException.class, () -> awaitCommits(namespace));
    assertEquals(ErrorCode.RESULT_HELD, held.code());
    assertEquals(Optional.of(code), held.resultCondition());
    assertTrue(held.getMessage().contains(reason), held.getMessage());
  }

  void awaitCommits(String namespace) {
    client.readAfter(namespace, After.now().withTimeout(TIMEOUT), options -> options);
  }

  /** Waits until the reads of some namespaces are refused, also directly from servers. */
  void awaitRefused(String... namespaces) {
    for (String namespace : namespaces) {
      Awaitility.await(namespace).atMost(TIMEOUT).untilAsserted(() -> assertRefused(namespace));
    }
  }

  void assertRefused(String name) {
    try (ByssusClient direct = cluster.client().directReads(true).build()) {
      for (Namespace namespace : List.of(client.namespace(name), direct.namespace(name))) {
        for (Executable read :
            List.<Executable>of(
                () -> namespace.get(ABSENT),
                () -> namespace.multiGet(List.of(ABSENT)).records(),
                () -> namespace.scanPage(Scan.of("1")),
                () -> namespace.multiScan(List.of(Scan.of("1"))).pages(),
                () -> namespace.scanAll(ScanAll.defaults()).next())) {
          var refused = assertThrows(RefusedException.class, read);
          assertEquals(ErrorCode.RESULT_HELD, refused.code());
          assertTrue(refused.getMessage().contains("HIDDEN_VALUES: "), refused.getMessage());
        }
      }
    }
  }

  /** Checks the commands that read the view and the aggregate. */
  void assertCommandsReport(ResultCondition.Code code, String reason) {
    await("pages", code);
    await("totals", code);
    for (String command :
        List.of(
            "views get pages 1",
            "views scan pages",
            "views find pages by-n",
            "kv get pages 1",
            "kv mget pages 1",
            "kv scan pages 1",
            "signals values totals 1")) {
      String warning = run(command).expect(0).err();
      assertTrue(
          warning.contains(code + ": ") && warning.contains(reason), command + ": " + warning);
      String json = run(command + " --json").expect(0).out();
      assertTrue(json.contains("\"result_condition\":{\"code\":\"" + code), command + ": " + json);
      run(command + " --max-age 1ms").expect(4, "at most 1 ms", code.name());
    }
    run("views get pages 404").expect(3, code + ": ");
    run("views get pages 404 --json").expect(3, "\"value\":null,\"result_age_ms\":");
    run("signals values totals 1 --max-age 1h").expect(0);
    run("views get pages 1 --after now").expect(6, code + ": ", reason);
  }

  private CommandResult run(String command) {
    return CommandResult.run(
        command + " --endpoint " + cluster.processes().address("dispatcher-1"));
  }
}
