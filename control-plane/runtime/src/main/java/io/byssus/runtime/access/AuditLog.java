package io.byssus.runtime.access;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.byssus.model.ByssusException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes one line of JSON for each audited call and each denial. A line never contains record keys,
 * values or credentials. Any peer can cause denials, so their lines are rate-limited.
 */
final class AuditLog {
  static final String LOGGER = "byssus.audit";
  static final int MAX_DENIALS_PER_SECOND = 20;

  private final InstantSource clock;
  private final Consumer<String> output;
  private final Counter denials;
  private long second;
  private int denialsInSecond;
  private long omitted;

  /** Identifies a call. */
  record Call(String principal, String peer, String method, String requestId) {}

  AuditLog(InstantSource clock, Consumer<String> output, MeterRegistry metrics) {
    this.clock = clock;
    this.output = output;
    this.denials =
        Counter.builder("byssus.access.denials")
            .description(
                "Calls and requests that were denied, or that only permissive mode allowed")
            .register(metrics);
  }

  /**
   * @param result the call's gRPC status code
   */
  void ended(Call call, List<String> resources, String result) {
    JsonObject line = line(call, result);
    JsonArray all = new JsonArray();
    resources.forEach(all::add);
    line.add("resources", all);
    output.accept(line.toString());
  }

  void denied(Call call, ByssusException reason, boolean enforced) {
    denials.increment();
    long omittedBefore = admit();
    if (omittedBefore < 0) {
      return;
    }
    JsonObject line = line(call, reason.code().name());
    line.addProperty("enforced", enforced);
    line.addProperty("reason", reason.getMessage());
    if (omittedBefore > 0) {
      line.addProperty("omitted_denials", omittedBefore);
    }
    output.accept(line.toString());
  }

  /** Returns how many denials were omitted since the last line, or -1 to omit this one. */
  private synchronized long admit() {
    long now = clock.millis() / 1_000;
    if (now != second) {
      second = now;
      denialsInSecond = 0;
    }
    if (denialsInSecond == MAX_DENIALS_PER_SECOND) {
      omitted++;
      return -1;
    }
    denialsInSecond++;
    long before = omitted;
    omitted = 0;
    return before;
  }

  private JsonObject line(Call call, String result) {
    JsonObject line = new JsonObject();
    line.addProperty("time", clock.instant().toString());
    line.addProperty("principal", call.principal());
    line.addProperty("peer", call.peer());
    line.addProperty("method", call.method());
    line.addProperty("result", result);
    line.addProperty("request_id", call.requestId());
    return line;
  }
}
