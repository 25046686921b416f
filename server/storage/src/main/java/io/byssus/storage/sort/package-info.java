/** Sorts and merges more rows than fit in memory. */
package io.byssus.storage.sort;
