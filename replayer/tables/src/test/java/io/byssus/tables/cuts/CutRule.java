package io.byssus.tables.cuts;

/** The rules that {@link CutModelTest} can omit. */
enum CutRule {
  /** A derived input is read only up to a mark. */
  STOP_AT_MARK,
  /** The inputs of one source have marks with equal roots. */
  ALIGN,
  /** The waiting cut with the roundest number is taken. */
  ROUNDEST,
  /** A mark follows all fan-outs. */
  FINISH_FANOUT,
  /** Changes of other tables cause no epoch. */
  QUIET_EPOCHS,
  /** A successor starts at the committed target or a later one. */
  RESUME_TARGET,
  /** The offsets of a cut do not include transaction markers. */
  RECORD_ENDS,
  /** A mark of an input wakes a sleeping reader. */
  WAKE_FOR_MARKS
}
