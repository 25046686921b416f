package io.byssus.engine.streams;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.streams.processor.api.ProcessingContext;

/** The {@link WorkSchedule}s of an application's tasks in this process. Thread-safe. */
final class WorkSchedules {
  /** The setting through which the application's processors receive the instance. */
  static final String SETTING = "work.schedules";

  final Set<WorkSchedule> members = ConcurrentHashMap.newKeySet();

  /** The instance of a processor's application; a new one if no {@link StreamsLoop} runs it. */
  static WorkSchedules of(ProcessingContext context) {
    return context.appConfigs().get(SETTING) instanceof WorkSchedules work
        ? work
        : new WorkSchedules();
  }

  /** No task has work before this time, unless a record arrives. */
  long idleUntilMs() {
    return members.stream().mapToLong(WorkSchedule::idleUntilMs).min().orElse(Timers.NEVER);
  }
}
