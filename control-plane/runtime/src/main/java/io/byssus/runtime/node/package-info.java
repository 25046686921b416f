/**
 * The start-up that all four roles share: start with {@link io.byssus.runtime.node.NodeProcess}.
 */
package io.byssus.runtime.node;
