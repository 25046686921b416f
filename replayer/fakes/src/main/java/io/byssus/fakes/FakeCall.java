package io.byssus.fakes;

import io.grpc.stub.ServerCallStreamObserver;

/** The server's side of a call that has no network, no flow control and no cancellation. */
public abstract class FakeCall<T> extends ServerCallStreamObserver<T> {
  /** For subclasses, which receive the responses. */
  protected FakeCall() {}

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void setOnReadyHandler(Runnable handler) {}

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public void setOnCancelHandler(Runnable handler) {}

  @Override
  public void setCompression(String compression) {}

  @Override
  public void disableAutoInboundFlowControl() {}

  @Override
  public void disableAutoRequest() {}

  @Override
  public void setOnCloseHandler(Runnable handler) {}

  @Override
  public void request(int count) {}

  @Override
  public void setMessageCompression(boolean enable) {}

  @Override
  public void onError(Throwable failure) {}

  @Override
  public void onCompleted() {}
}
