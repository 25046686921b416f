package io.byssus.runtime;

import io.byssus.model.CallHeaders;
import io.byssus.proto.kv.v1.Criticality;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;

/** Sends how critical the request at hand is along with outgoing calls. */
public final class ForwardCriticality implements ClientInterceptor {

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    var criticality = CallCriticality.current();
    if (criticality == Criticality.DEFAULT) {
      return next.newCall(method, options);
    }
    var headers = new Metadata();
    headers.put(CallHeaders.CRITICALITY, CallCriticality.text(criticality));
    return MetadataUtils.newAttachHeadersInterceptor(headers).interceptCall(method, options, next);
  }
}
