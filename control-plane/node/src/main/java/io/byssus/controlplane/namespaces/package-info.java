/** The leader's administration of namespaces: their life cycle, bulk replace and quotas. */
package io.byssus.controlplane.namespaces;
