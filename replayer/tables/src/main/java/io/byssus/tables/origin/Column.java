package io.byssus.tables.origin;

/**
 * A column of a {@link Table}.
 *
 * @param collation defines which of its texts are equal
 */
public record Column(String name, ColumnType type, Collation collation) {}
