/**
 * Gets and scans, with their session tokens and retries. Not part of the API. Start with {@code
 * ReadPath}.
 */
package io.byssus.client.internal.reads;
