package io.byssus.cli.backup;

import io.byssus.cli.core.StoreUrlText;
import io.byssus.snapshots.BackupUrl;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Identifies a backup.
 *
 * @param number the number of one of the cluster's own backups; 0 with a URL
 * @param url the URL of a backup of a cluster from which it was restored
 */
record BackupName(long number, Optional<String> url) {
  static final BackupName NEWEST = new BackupName(0, Optional.empty());

  static final class Text implements ITypeConverter<BackupName> {
    @Override
    public BackupName convert(String text) {
      if (text.matches("[1-9][0-9]{0,17}")) {
        return new BackupName(Long.parseLong(text), Optional.empty());
      }
      if (BackupUrl.parse(text).number().isEmpty()) {
        throw new TypeConversionException(
            "'" + text + "' is not a backup number or URL; 'byssus backup list' shows them");
      }
      return new BackupName(0, Optional.of(new StoreUrlText().convert(text)));
    }
  }
}
