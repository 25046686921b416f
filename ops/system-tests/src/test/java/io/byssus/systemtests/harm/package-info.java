/** Checks that change capture does no harm to an application while its database is migrated. */
package io.byssus.systemtests.harm;
