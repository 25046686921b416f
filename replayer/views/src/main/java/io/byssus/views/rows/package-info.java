/** Writes and reads the mirrored rows of a view. */
package io.byssus.views.rows;
