package io.byssus.sinks.delivery;

/** The next offset to read in one partition of a generation's output. */
public record ReadPosition(int generation, long offset) {}
