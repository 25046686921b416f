/** Writes and reads dead letters. */
package io.byssus.engine.letters;
