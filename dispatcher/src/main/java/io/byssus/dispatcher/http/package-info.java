/**
 * The HTTP port: the dispatcher's gRPC services in the Connect protocol with JSON, and the files of
 * the console. It has no routes or permission checks of its own for RPCs. Start reading at {@link
 * io.byssus.dispatcher.http.HttpEndpoint}.
 */
package io.byssus.dispatcher.http;
