/** {@code byssus admin namespaces}. */
package io.byssus.cli.namespaces;
