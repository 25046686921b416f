/** The configuration of a control-plane member. */
package io.byssus.controlplane.config;
