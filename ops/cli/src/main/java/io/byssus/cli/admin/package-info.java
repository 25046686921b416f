/** {@code byssus admin}. */
package io.byssus.cli.admin;
