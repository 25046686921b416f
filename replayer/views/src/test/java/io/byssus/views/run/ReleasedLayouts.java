package io.byssus.views.run;

import io.byssus.views.pipeline.ViewLayout;
import io.byssus.views.plan.ViewCatalog;
import java.util.Map;

/** The layouts that generations without types have stored. */
final class ReleasedLayouts {
  private ReleasedLayouts() {}

  /** The layout of a generation that began under cluster format 3 or 4. */
  static ViewLayout of(ViewCatalog catalog, String yaml, int format) {
    ViewLayout layout = catalog.layout(yaml, Map.of());
    return format == 4
        ? layout
        : new ViewLayout(layout.joins(), true, layout.schemaless(), Map.of());
  }
}
