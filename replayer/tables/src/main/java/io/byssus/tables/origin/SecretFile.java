package io.byssus.tables.origin;

import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import java.util.regex.Pattern;

/** Reads settings that name a file in the replayers' secrets directory. */
public final class SecretFile {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]*");

  private SecretFile() {}

  /** Returns a setting that accepts only a file name without a directory. */
  public static Setting<String> setting(Section section, String key) {
    return section.matching(key, NAME, "a file name without a directory");
  }

  /** Returns the setting {@code passwordFile}. */
  public static Setting<String> password(Section section) {
    return setting(section, "passwordFile")
        .about("a file with the password, in the replayers' secrets directory");
  }
}
