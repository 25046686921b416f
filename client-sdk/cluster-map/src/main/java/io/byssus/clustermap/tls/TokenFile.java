package io.byssus.clustermap.tls;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Utf8Text;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Reads a token from a file each time, so that the file can be replaced. Thread-safe. */
public final class TokenFile implements Supplier<String> {

  private static final int MAX_BYTES = 64 * 1024;

  private final Path file;
  private String fromPipe;

  /** Does not read the file yet. */
  public TokenFile(Path file) {
    this.file = file;
  }

  /**
   * Returns the token in the file.
   *
   * @throws ByssusException UNAUTHENTICATED if the file cannot be read or does not hold one token
   */
  @Override
  public synchronized String get() {
    if (fromPipe != null) {
      return fromPipe;
    }
    try {
      String token = BearerToken.stripped(Utf8Text.read(file, MAX_BYTES));
      // A pipe, such as that of a shell's <(command), can be read only once.
      fromPipe = Files.isRegularFile(file) ? null : token;
      return token;
    } catch (NoSuchFileException e) {
      throw unusable("it does not exist");
    } catch (AccessDeniedException e) {
      throw unusable("it is not readable by this user");
    } catch (IOException | ByssusException e) {
      throw unusable(e.getMessage());
    }
  }

  private ByssusException unusable(String reason) {
    String name = file.toString();
    boolean isToken = name.matches("(?s).*(byssus_\\p{XDigit}{16}_|eyJ[\\w-]+\\.[\\w-]+\\.).*");
    return new ByssusException(
        ErrorCode.UNAUTHENTICATED,
        isToken
            ? "the name of the token file looks like a token; store the token in a file, and give"
                + " that file's name"
            : "cannot use the token file " + name + ": " + reason);
  }
}
