/** {@code byssus import} and {@code byssus export}. */
package io.byssus.cli.transfer;
