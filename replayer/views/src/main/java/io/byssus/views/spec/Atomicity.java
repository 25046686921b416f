package io.byssus.views.spec;

/** The unit in which a database's changes become visible in a document. */
public enum Atomicity {
  /** Each changed row by itself. All replayers share the work. */
  ROW,
  /** Whole transactions. One replayer indexes the rows and computes the documents. */
  TRANSACTION
}
