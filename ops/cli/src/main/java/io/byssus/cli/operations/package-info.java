/** {@code byssus operations}. */
package io.byssus.cli.operations;
