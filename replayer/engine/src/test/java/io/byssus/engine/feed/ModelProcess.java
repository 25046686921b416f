package io.byssus.engine.feed;

import io.byssus.testkit.SteppedProcess;

/** One process of the model of change capture. */
abstract class ModelProcess extends SteppedProcess {
  final CaptureModel model;
  final String name;
  long asleepUntil;
  boolean ended;

  ModelProcess(CaptureModel model, String name) {
    this.model = model;
    this.name = name;
  }
}
