/** Indexes on the documents of views: their entries, and the queries that read them. */
package io.byssus.views.index;
