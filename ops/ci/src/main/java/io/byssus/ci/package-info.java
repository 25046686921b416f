/**
 * Selects the slow tests of a CI run and reports on them. {@code .ci/run} compiles this package
 * before Maven runs, so it uses only the JDK.
 */
package io.byssus.ci;
