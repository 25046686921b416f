/** Waits in a dispatcher until the results of a definition include a database's commits. */
package io.byssus.changes.commits;
