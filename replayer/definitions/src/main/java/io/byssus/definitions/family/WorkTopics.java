package io.byssus.definitions.family;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The topics in which work can arrive for a generation. It may sleep once its consumer groups have
 * committed all their records, and wakes for the next record in any of them. A topic that does not
 * exist counts as empty.
 */
public final class WorkTopics {
  private final Map<String, Set<String>> groups = new TreeMap<>();
  private final Set<String> deferrable = new TreeSet<>();
  private final Set<String> existing = new TreeSet<>();
  private String prefix = "";

  /** Adds a topic that a consumer group reads. */
  public WorkTopics read(String group, String topic) {
    watch(topic);
    groups.get(topic).add(group);
    return this;
  }

  /** Adds a topic whose progress {@link GenerationRun#nextWork} checks, because no group has it. */
  public WorkTopics watch(String topic) {
    groups.computeIfAbsent(topic, any -> new TreeSet<>());
    return this;
  }

  /** Like {@link #read}, for a topic that wakes many generations at once and is not urgent. */
  public WorkTopics readDeferrable(String group, String topic) {
    deferrable.add(topic);
    return read(group, topic);
  }

  /**
   * Wakes the generation for new topics with a prefix.
   *
   * @param names the names of the topics from which the others were chosen
   */
  public WorkTopics watchNewTopics(String topicPrefix, Collection<String> names) {
    prefix = topicPrefix;
    names.stream().filter(name -> name.startsWith(prefix)).forEach(existing::add);
    return this;
  }

  /** By topic, the groups that read it. */
  public Map<String, Set<String>> groups() {
    return Collections.unmodifiableMap(groups);
  }

  /** Whether {@link #readDeferrable} has added a topic. */
  public boolean isDeferrable(String topic) {
    return deferrable.contains(topic);
  }

  /** The prefix of {@link #watchNewTopics}; empty if it was not called. */
  public String prefix() {
    return prefix;
  }

  /** The known topics with the {@link #prefix}. */
  public Set<String> topicsWithPrefix() {
    return Collections.unmodifiableSet(existing);
  }
}
