/** Waits in a dispatcher until a view or a mirror includes a database's commits. */
package io.byssus.changes.commits;
