/** Computes a few documents of a view that is not applied. */
package io.byssus.views.trial;
