package io.byssus.client;

import java.util.OptionalLong;

/**
 * Why a write took no effect: the first of its operations that could not be done.
 *
 * @param operation the place of the operation among the write's operations: 0 and up
 * @param reason what was in the way
 * @param present whether the record was there when the write was applied
 * @param version the version that the record had, an unsigned number; empty where it was absent
 */
public record WriteFailure(
    int operation, WriteFailureReason reason, boolean present, OptionalLong version) {}
