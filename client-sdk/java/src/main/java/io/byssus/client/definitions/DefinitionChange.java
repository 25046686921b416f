package io.byssus.client.definitions;

/** What applying a definition changes. */
public enum DefinitionChange {
  /** There was none of this kind and name. */
  CREATED,
  /** A new generation is built, unless the change is {@link AppliedDefinition#inPlace}. */
  CHANGED,
  /** It means what it meant before. */
  UNCHANGED,
  /** Something that this release of the SDK does not know. */
  UNKNOWN
}
