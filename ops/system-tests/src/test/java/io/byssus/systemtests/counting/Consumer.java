package io.byssus.systemtests.counting;

/** The ways in which changes leave Byssus. */
enum Consumer {
  WEBHOOK,
  SUBSCRIBER,
  EVENT_STREAM,
  ICEBERG
}
