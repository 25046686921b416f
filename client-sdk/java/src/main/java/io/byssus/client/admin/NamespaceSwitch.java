package io.byssus.client.admin;

import java.util.Optional;

/**
 * The result of a bulk replace or of its rollback.
 *
 * @param current the namespace that has the name
 * @param previous the namespace to which a rollback can switch, if one is kept
 * @param changed false if a rollback had nothing to do
 */
public record NamespaceSwitch(
    NamespaceDescription current, Optional<NamespaceDescription> previous, boolean changed) {}
