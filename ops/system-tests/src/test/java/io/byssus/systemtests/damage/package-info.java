/** Damaged files and full disks on servers. */
package io.byssus.systemtests.damage;
