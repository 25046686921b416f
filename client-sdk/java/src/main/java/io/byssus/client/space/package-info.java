/** What uses the disk space of servers; see {@link io.byssus.client.SpaceClient}. */
package io.byssus.client.space;
