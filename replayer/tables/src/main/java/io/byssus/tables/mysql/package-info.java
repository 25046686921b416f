/** MariaDB and MySQL: settings, column types, catalog and collation weights. */
package io.byssus.tables.mysql;
