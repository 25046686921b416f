package io.byssus.views.rows;

import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanPage;
import io.byssus.client.StoredRecord;
import io.byssus.views.pipeline.RowStore.Referring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Reads references to many rows in one call. */
final class ReferenceScans {
  private final Namespace namespace;
  private final ReadOptions options;

  ReferenceScans(Namespace namespace, ReadOptions options) {
    this.options = options;
    this.namespace = namespace;
  }

  List<List<String>> read(List<Referring> questions) {
    if (questions.isEmpty()) {
      return List.of();
    }
    List<Scan> scans = questions.stream().map(ReferenceScans::scan).toList();
    List<ScanPage> pages = namespace.multiScan(scans, options).pages();
    List<List<String>> answers = new ArrayList<>();
    for (int i = 0; i < questions.size(); i++) {
      answers.add(rest(questions.get(i), pages.get(i)));
    }
    return Collections.unmodifiableList(answers);
  }

  /** A page ends early where it is large. */
  private List<String> rest(Referring question, ScanPage first) {
    List<String> found = new ArrayList<>();
    ScanPage page = first;
    while (true) {
      page.records().stream().map(StoredRecord::key).forEach(key -> found.add(key.sortKeyUtf8()));
      if (page.nextPage().isEmpty() || found.size() >= question.limit()) {
        return found;
      }
      Scan next = scan(question).limit(question.limit() - (long) found.size());
      page = namespace.scanPage(next.after(page.nextPage().get()), options);
    }
  }

  private static Scan scan(Referring question) {
    Scan scan =
        Scan.of(question.target().text())
            .range(question.start(), question.end())
            .limit(question.limit());
    return question.descending() ? scan.reverse() : scan;
  }
}
