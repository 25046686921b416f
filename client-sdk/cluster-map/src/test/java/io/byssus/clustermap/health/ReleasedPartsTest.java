package io.byssus.clustermap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.definitions.v1.GenerationStatus;
import io.byssus.proto.definitions.v1.PartStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReleasedPartsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
Sink | shop.first name | | | TABLE RUNNING REASON_UNSPECIFIED
Sink | shop.a | refused | | TABLE FAILING TASK_FAILED
Sink | shop.a name | too long | | AUXILIARY FAILING TASK_FAILED
Sink | shop.b | | has no table that matches shop.b yet | AUXILIARY RUNNING REASON_UNSPECIFIED
Sink | webhook receiver:8080 | | | SHARE RUNNING REASON_UNSPECIFIED
ChangeSource | shop.a | no primary key | | CAPTURED_TABLE DEGRADED TABLE_NOT_CAPTURED
ChangeSource | shop.a | it is withheld | | CAPTURED_TABLE FAILING TABLE_WITHHELD
ChangeSource | capture | | starting | CAPTURE STARTING NOT_STARTED
ChangeSource | capture | Kafka Connect waits | | CAPTURE FAILING CONNECT_UNAVAILABLE
View | documents | the view has not started yet | | INPUT STARTING NOT_STARTED
View | names | waiting for generation 9; built and catching up: 7 | | NOTICE WAITING AWAITING_INPUT
View | names | the name a is taken | | NOTICE FAILING NAME_CONFLICT
MergeQueue | queue | | standby; ready to take over the queue | MAIN STANDBY REASON_UNSPECIFIED
MergeQueue | queue | | paused; 1 change is waiting | MAIN PAUSED QUEUE_PAUSED
""")
  void aPartOfAnEarlierReleaseIsTyped(
      String kind, String name, String error, String progress, String expected) {
    var status = GenerationStatus.newBuilder().setNodeId(name.equals("names") ? "" : "r");
    status
        .addPartsBuilder()
        .setPart(name)
        .setRunning(error == null)
        .setError(error == null ? "" : error)
        .setProgress(progress == null ? "" : progress);

    PartStatus part = ReleasedParts.typed(kind, status.build()).getParts(0);

    assertEquals(expected, part.getRole() + " " + part.getState() + " " + part.getReason());
  }
}
