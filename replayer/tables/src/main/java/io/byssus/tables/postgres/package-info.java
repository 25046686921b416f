/** PostgreSQL: settings, column types and catalog. */
package io.byssus.tables.postgres;
