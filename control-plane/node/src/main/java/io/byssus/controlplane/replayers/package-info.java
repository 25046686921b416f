/** Stores definitions and operations, and follows what replayers report about them. */
package io.byssus.controlplane.replayers;
