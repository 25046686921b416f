package io.byssus.views.spec;

import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.DocumentNotifications;

/**
 * What everything is called that belongs to one generation of a view.
 *
 * @param cluster the cluster's name
 * @param view the definition's name
 * @param generation its number, which no other generation has
 */
public record ViewNames(String cluster, String view, int generation) {
  /** What its topics and groups begin with, before a dot. */
  public String application() {
    return cluster
        + "."
        + DocumentNotifications.VIEWS
        + "."
        + view
        + "."
        + Integer.toUnsignedString(generation);
  }

  /** What its topics and groups begin with, a dot included. */
  public String prefix() {
    return application() + ".";
  }

  /** Its topics that have the form of a table's. */
  public ChangeTopics topics() {
    return new ChangeTopics(prefix());
  }

  /** The documents, as a table's topic has rows. */
  public TableName documents() {
    return new TableName("results", view);
  }

  /** References that are still to be followed, in the same form. */
  public TableName pages() {
    return new TableName("pages", view);
  }

  /** The keys of documents that may have changed. */
  public String notifications() {
    return DocumentNotifications.topic(topics());
  }

  /** Changes that cannot be read, and documents that the store could not take. */
  public String deadLetters() {
    return topics().deadLetters();
  }

  /** Who indexes the changes of a source. */
  public String indexers(String source) {
    return prefix() + "indexers." + source;
  }

  /** Who follows pages. */
  public String pagers() {
    return prefix() + "pagers";
  }

  /** Who computes documents. */
  public String workers() {
    return prefix() + "workers";
  }

  /** Who carries documents to where they are served. */
  public String sink() {
    return prefix() + "sink";
  }

  /** The namespace of the mirrored rows. */
  public String rowNamespace() {
    return "_rows-" + view + "-" + Integer.toUnsignedString(generation);
  }

  /** The consumer group that maintains the view's indexes, if it has any. */
  public String indexGroup() {
    return prefix() + "indexes";
  }

  /** The namespace of the entries of all indexes, if the view has any. */
  public String indexNamespace() {
    return "_idx-" + view + "-" + Integer.toUnsignedString(generation);
  }

  /** The namespace of the documents. */
  public String documentNamespace() {
    return "_view-" + view + "-" + Integer.toUnsignedString(generation);
  }
}
