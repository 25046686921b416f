/** {@code byssus views}. */
package io.byssus.cli.views;
