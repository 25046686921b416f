/** The commands for definitions of any kind, such as {@code byssus apply}. */
package io.byssus.cli.definitions;
