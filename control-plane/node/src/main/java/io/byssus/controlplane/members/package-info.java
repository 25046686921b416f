/**
 * Changes, recoveries and upgrades of the group of members. Start with {@link
 * io.byssus.controlplane.members.MemberHost}.
 */
package io.byssus.controlplane.members;
