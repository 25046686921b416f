/** Materialised views. */
package io.byssus.views;
