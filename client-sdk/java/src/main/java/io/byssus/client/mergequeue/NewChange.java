package io.byssus.client.mergequeue;

/**
 * A change that is to land.
 *
 * @param commit the full id of the commit that is to land with all before it; the queue's
 *     repository has to have it
 * @param title what it is about, up to 200 characters; the subject of a squashed commit, and part
 *     of that of a merge commit
 * @param author who wants it to land, up to 200 characters
 * @param needs the number of the change whose commits this one stands on; 0: none
 * @param priority how many steps ahead of its arrival it is, -100 to 100; a step is 20 places
 * @param source where it comes from, such as a pull request, up to 200 characters
 */
public record NewChange(
    String commit, String title, String author, long needs, int priority, String source) {
  /** A change of its own, with no priority. */
  public static NewChange of(String commit, String title, String author) {
    return new NewChange(commit, title, author, 0, 0, "");
  }
}
