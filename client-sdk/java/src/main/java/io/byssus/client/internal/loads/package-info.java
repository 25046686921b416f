/** Spools, sorts and uploads the parts of a load from files. Not for users. */
package io.byssus.client.internal.loads;
