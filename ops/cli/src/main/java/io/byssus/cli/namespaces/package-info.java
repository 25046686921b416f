/** {@code byssus namespaces}. */
package io.byssus.cli.namespaces;
