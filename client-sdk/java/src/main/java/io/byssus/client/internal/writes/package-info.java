/**
 * Single and streamed writes. Not part of the API. Start with {@code WritePath} and {@code
 * WriterLoop}.
 */
package io.byssus.client.internal.writes;
