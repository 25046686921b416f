package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.cli.core.ExitCodes;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.AdminServiceGrpc.AdminServiceImplBase;
import io.byssus.proto.admin.v1.GetTrafficRequest;
import io.byssus.proto.admin.v1.GetTrafficResponse;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.byssus.proto.mergequeue.v1.GetQueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc.MergeQueueServiceImplBase;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command that omits items reports it on standard error, and only there. */
@Tag("integration")
final class CutListingsTest {
  @AutoClose private static ScriptedDispatcher dispatcher;

  @BeforeAll
  static void start() throws IOException {
    dispatcher = new ScriptedDispatcher(new Queue(), new Traffic());
    var documents = ScanShardResponse.newBuilder();
    documents.getContextBuilder().setPosition(Position.pack(1, 0));
    for (int i = 0; i < 101; i++) {
      documents
          .addRecordsBuilder()
          .getKeyBuilder()
          .setPartitionKey(ByteString.copyFromUtf8("k" + i));
    }
    dispatcher.shards.put(0, List.of(documents.build()));
  }

  @ParameterizedTest
  @CsvSource({
    "views scan films, 100, there are more than 100 documents; --limit 0 lists all",
    "views scan films --json --limit 2, 2, there are more than 2 documents; --limit 0 lists all",
    "views scan films --limit 101, 101, ''",
    "views scan films --limit 0, 101, ''",
    "mq status shop, 12, 'showing the last 10 finished changes; --ended 1000 lists up to 1,000'",
    "mq status shop --ended 11, 13, ''",
    "admin traffic, 13, showing the last 12 of 20 samples; --json lists all"
  })
  void aCutListingNamesTheOptionForTheRest(String words, int lines, String notice) {
    var command = new CommandRun();
    command.expect(ExitCodes.OK, dispatcher.address(), words.split(" ", -1));

    assertEquals(lines, command.text().lines().count(), command::text);
    assertEquals(notice, command.errors().strip());
  }

  private static final class Queue extends MergeQueueServiceImplBase {
    @Override
    public void getQueue(GetQueueRequest request, StreamObserver<GetQueueResponse> caller) {
      var queue = GetQueueResponse.newBuilder();
      for (int number = 11; number > 0; number--) {
        queue.addEndedBuilder().setNumber(number);
      }
      caller.onNext(queue.build());
      caller.onCompleted();
    }
  }

  private static final class Traffic extends AdminServiceImplBase {
    @Override
    public void getTraffic(GetTrafficRequest request, StreamObserver<GetTrafficResponse> caller) {
      var traffic = GetTrafficResponse.newBuilder().setIntervalMs(5_000);
      for (int i = 0; i < 20; i++) {
        traffic.addSamplesBuilder();
      }
      caller.onNext(traffic.build());
      caller.onCompleted();
    }
  }
}
