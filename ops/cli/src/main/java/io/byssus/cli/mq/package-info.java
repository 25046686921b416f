/** {@code byssus mq}. */
package io.byssus.cli.mq;
