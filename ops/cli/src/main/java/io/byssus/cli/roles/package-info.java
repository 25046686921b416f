/** The commands that run processes: one role, or a whole local cluster. */
package io.byssus.cli.roles;
