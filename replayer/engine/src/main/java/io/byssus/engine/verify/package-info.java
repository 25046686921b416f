/** Compares rows with a copy while both change. */
package io.byssus.engine.verify;
