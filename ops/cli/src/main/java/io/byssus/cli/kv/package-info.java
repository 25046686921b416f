/** {@code byssus kv}, and the text form of keys and records. */
package io.byssus.cli.kv;
