/** Implementations of Byssus interfaces that only tests use. Never shipped. */
package io.byssus.fakes;
