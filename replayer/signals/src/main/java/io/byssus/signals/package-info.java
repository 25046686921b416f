/** Signals, segments and sessions of users. */
package io.byssus.signals;
