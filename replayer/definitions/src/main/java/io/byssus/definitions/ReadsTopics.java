package io.byssus.definitions;

import java.util.List;

/** A spec that names Kafka topics to read. Applying it fails if one belongs to the cluster. */
public interface ReadsTopics {
  /** The topics that it names. */
  List<String> topics();
}
