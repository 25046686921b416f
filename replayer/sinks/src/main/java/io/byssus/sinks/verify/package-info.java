/**
 * Compares mirrors with their tables while both change, and has rows that differ read anew. Start
 * reading at {@link io.byssus.engine.verify.TableComparison}.
 */
package io.byssus.sinks.verify;
