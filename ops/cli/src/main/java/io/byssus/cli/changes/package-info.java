/** {@code byssus changes}. */
package io.byssus.cli.changes;
