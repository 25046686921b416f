/** The results of {@link io.byssus.client.StatusClient}. */
package io.byssus.client.status;
