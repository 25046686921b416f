/** {@code byssus signals}. */
package io.byssus.cli.signals;
