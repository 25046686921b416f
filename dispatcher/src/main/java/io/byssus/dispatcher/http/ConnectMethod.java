package io.byssus.dispatcher.http;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.InputStream;

/**
 * An RPC as the Connect protocol presents it.
 *
 * @param descriptor for the in-process call. Its type is unknown, because gRPC reports the server's
 *     readiness only for calls that might send several requests
 * @param type the method's real type
 * @param emptyRequest the default instance of the request message
 */
record ConnectMethod(
    MethodDescriptor<Message, Message> descriptor, MethodType type, Message emptyRequest) {
  static final String UNARY_TYPE = "application/json";
  static final String STREAM_TYPE = "application/connect+json";

  @SuppressWarnings("unchecked") // Every service of Byssus uses Protobuf messages.
  static ConnectMethod of(MethodDescriptor<?, ?> method) {
    var typed = (MethodDescriptor<Message, Message>) method;
    return new ConnectMethod(
        typed.toBuilder().setType(MethodType.UNKNOWN).build(),
        typed.getType(),
        typed.parseRequest(InputStream.nullInputStream()));
  }

  String name() {
    return descriptor.getFullMethodName();
  }

  boolean isStream() {
    return type != MethodType.UNARY;
  }

  String contentType() {
    return isStream() ? STREAM_TYPE : UNARY_TYPE;
  }
}
