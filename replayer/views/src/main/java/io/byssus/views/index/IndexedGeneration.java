package io.byssus.views.index;

import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.views.spec.ViewNames;

/**
 * A generation of a view that can be queried.
 *
 * @param documents the namespace of its documents, whose read defaults and quota apply
 */
public record IndexedGeneration(ViewNames names, IndexPlan plan, NamespaceEntry documents) {}
