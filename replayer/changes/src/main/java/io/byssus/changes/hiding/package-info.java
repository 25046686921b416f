/** Withholds the tables that may contain the values of a masked or left-out column. */
package io.byssus.changes.hiding;
