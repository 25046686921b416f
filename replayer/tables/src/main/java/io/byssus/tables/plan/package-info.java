/** What is decided for a generation before it first runs, and how replayers agree on that. */
package io.byssus.tables.plan;
