package io.byssus.changes.source;

import io.byssus.keys.TableName;
import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.tables.CaptureJson;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** A probe of one table, which is repeated as a dispatcher repeats it. */
public final class SentProbe {
  private static final long REPEAT_NANOS = Duration.ofMillis(200).toNanos();

  private final Capture capture;
  private final Probe probe;
  private long sendAt = System.nanoTime();
  private boolean complete;
  private String heldBy = "";

  /** The most severe obstacle that capture has reported. */
  public Code hold = Code.CODE_UNSPECIFIED;

  /** Replaces the capture's previous probe. */
  public SentProbe(Capture capture, String table, boolean passive) {
    this.capture = capture;
    var whole = new Probe.Table(TableName.parse(table), ColumnUse.WHOLE_ROWS);
    probe = new Probe(UUID.randomUUID().toString(), List.of(whole), passive);
    capture.onPosition = this::receive;
  }

  private void receive(byte[] json) {
    if (json != null && json.length > 0) {
      Probe.Response response = CaptureJson.read(json, Probe.Response.class);
      complete |= response.id().equals(probe.id()) && response.heldBy().isEmpty();
      heldBy = response.id().equals(probe.id()) ? response.heldBy() : heldBy;
      if (response.id().equals(probe.id())) {
        hold =
            ResultConditions.worse(
                    ResultConditions.of(hold, ""), ResultConditions.of(response.hold(), ""))
                .getCode();
      }
    }
  }

  /** The obstacle that the last response has named. */
  public String heldBy() {
    return heldBy;
  }

  /** Whether a poll of the capture has completed the probe. Sends it if that is due. */
  public boolean isComplete() throws Exception {
    if (!complete && System.nanoTime() - sendAt >= 0) {
      capture.send(probe);
      sendAt = System.nanoTime() + REPEAT_NANOS;
    }
    return complete;
  }
}
