/**
 * The topics of captured tables: their names and records. Dispatchers read them for subscribers,
 * replayers write them and carry them on.
 */
package io.byssus.tables;
