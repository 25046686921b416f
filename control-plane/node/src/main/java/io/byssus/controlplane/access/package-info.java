/** Stores the access policy, and distributes it to dispatchers and servers. */
package io.byssus.controlplane.access;
