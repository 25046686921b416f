/** The interface of a change source's system, and the types of its tables. */
package io.byssus.tables.origin;
