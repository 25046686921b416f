package io.byssus.testkit.dynamodb;

import java.io.IOException;

/** An error response; the message is DynamoDB's error code. */
final class ServiceError extends IOException {
  private static final long serialVersionUID = 1;

  ServiceError(String code) {
    super(code);
  }

  static ServiceError notFound() {
    return new ServiceError("ResourceNotFoundException");
  }

  static ServiceError invalid() {
    return new ServiceError("ValidationException");
  }
}
