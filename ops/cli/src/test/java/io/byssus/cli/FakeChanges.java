package io.byssus.cli;

import io.byssus.proto.changes.v1.ChangeKind;
import io.byssus.proto.changes.v1.ChangeServiceGrpc.ChangeServiceImplBase;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.proto.changes.v1.TakeSnapshotRequest;
import io.byssus.proto.changes.v1.TakeSnapshotResponse;
import io.grpc.stub.StreamObserver;

/** A change source that warns of every table, and then captures one row of it. */
final class FakeChanges extends ChangeServiceImplBase {
  @Override
  public void subscribe(SubscribeRequest request, StreamObserver<SubscribeResponse> caller) {
    String table = request.getTables(0);
    caller.onNext(SubscribeResponse.newBuilder().setCursor("a").addWarnings("no " + table).build());
    SubscribeResponse.Builder later = SubscribeResponse.newBuilder().setCursor("b");
    later.addChangesBuilder().setKind(ChangeKind.DELETED).setTable(table).setKey("{\"id\":1}");
    caller.onNext(later.build());
  }

  @Override
  public void takeSnapshot(
      TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> caller) {
    caller.onNext(
        TakeSnapshotResponse.newBuilder().addWarnings("no " + request.getTable()).build());
    caller.onCompleted();
  }
}
