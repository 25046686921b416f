/**
 * Runs random chains of definitions over columns of all types, and compares them with the results
 * of PostgreSQL and MySQL. Start with {@code RandomChain} and {@code ChainRun}.
 */
package io.byssus.simulation.types;
