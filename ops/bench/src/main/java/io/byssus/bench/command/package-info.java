/** The {@code byssus bench} command. */
package io.byssus.bench.command;
