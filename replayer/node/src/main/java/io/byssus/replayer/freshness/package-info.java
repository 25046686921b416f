/** Measures how current the results of a replayer's generations are; see decision 0106. */
package io.byssus.replayer.freshness;
