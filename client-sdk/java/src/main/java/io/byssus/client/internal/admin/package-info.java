/**
 * Administrative calls, resumable streams and their codecs. Not part of the API. Start with {@code
 * AdminCall}.
 */
package io.byssus.client.internal.admin;
