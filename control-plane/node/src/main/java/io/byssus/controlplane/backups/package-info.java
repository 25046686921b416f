/**
 * The leader's work with the object store: snapshots, backups, log trimming and recovery. Start
 * with {@link io.byssus.controlplane.backups.BackupTask}.
 */
package io.byssus.controlplane.backups;
