package io.byssus.mergequeue.github;

/** A request to GitHub failed, or was not sent because of a rate limit. */
final class GitHubException extends Exception {
  private static final long serialVersionUID = 1L;

  /** What a retry of the request can achieve. */
  enum Kind {
    /** The request may succeed later. */
    TEMPORARY,
    /** The resource does not exist, or the token has no access to it; GitHub does not say which. */
    NOT_FOUND,
    /** GitHub will never accept the request. */
    REJECTED,
    /** The request must wait for a rate limit. */
    RATE_LIMITED
  }

  private final Kind kind;

  GitHubException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  GitHubException(String message, Throwable cause) {
    super(message + ": " + cause, cause);
    this.kind = Kind.TEMPORARY;
  }

  Kind kind() {
    return kind;
  }
}
