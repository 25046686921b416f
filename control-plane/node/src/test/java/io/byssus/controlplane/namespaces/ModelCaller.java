package io.byssus.controlplane.namespaces;

/** A caller in a {@link QuotaModel}. */
final class ModelCaller {
  final String name;
  int[] processes;
  int unitsPerRequest = 1;
  boolean reads;
  boolean newNameEachTime;

  /** How many requests it sends at the same instant. */
  int burst = 1;

  long refused;
  long admittedUnits;
  private final QuotaModel model;
  private long sent;

  ModelCaller(QuotaModel model, String name) {
    this.model = model;
    this.name = name;
    this.processes = model.someProcesses();
  }

  /** Sends at a rate, whatever the responses. Each interval varies by up to a half. */
  void sendPerSecond(double units) {
    for (int i = 0; i < burst; i++) {
      send(() -> {});
    }
    double interval = burst * unitsPerRequest / units;
    model.after(interval * model.random.nextDouble(0.5, 1.5), () -> sendPerSecond(units));
  }

  /** Sends each request when the previous one has ended, as one thread does. */
  void sendInTurn() {
    send(() -> model.after(0.0005, this::sendInTurn));
  }

  /** Moves to other processes every 3 to 15 seconds. */
  void wander() {
    processes = model.someProcesses();
    model.after(model.random.nextDouble(3, 15), this::wander);
  }

  private void send(Runnable then) {
    model.request(
        processes[(int) (sent++ % processes.length)],
        newNameEachTime ? name + sent : name,
        unitsPerRequest,
        reads,
        admitted -> {
          refused += admitted ? 0 : 1;
          admittedUnits += admitted ? unitsPerRequest : 0;
          then.run();
        });
  }
}
