package io.byssus.views.pipeline;

import io.byssus.keys.RowKey;
import java.util.List;
import java.util.Set;

/**
 * What changed rows affect.
 *
 * @param documents the root rows whose documents may have changed
 * @param pages where more of them are to be found
 */
public record Affected(Set<RowKey> documents, List<ReferencePage> pages) {}
