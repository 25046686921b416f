package io.byssus.tables;

/**
 * How the documents of a view are asked for anew: by a record in a topic beside theirs, in the
 * partition of the same number, with the same key.
 */
public final class DocumentNotifications {
  /** The second part of the names of all topics of views. */
  public static final String VIEWS = "views";

  private DocumentNotifications() {}

  /** The topic of notifications beside a view's other topics. */
  public static String topic(ChangeTopics view) {
    return view.prefix() + "notifications";
  }

  /** The value of one after which a document is written even if it has not changed. */
  public static byte[] forced() {
    return new byte[] {1};
  }
}
