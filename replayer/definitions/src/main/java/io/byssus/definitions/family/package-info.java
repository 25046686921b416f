/**
 * The plug-in interface of a feature family: start with {@link
 * io.byssus.definitions.family.Family}.
 */
package io.byssus.definitions.family;
