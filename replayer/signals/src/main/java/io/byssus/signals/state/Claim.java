package io.byssus.signals.state;

import com.google.protobuf.ByteString;
import io.byssus.engine.streams.Encoder;
import java.nio.ByteBuffer;

/**
 * States that a result of another definition gives an event, or no longer gives it. Several results
 * can give the same event; see {@link ClaimRules}. The encoding is stored data of cluster format 4.
 *
 * @param event has no value if it is retracted
 * @param owner the event's user if the state is not keyed by user; otherwise empty
 * @param origin identifies the result; of several claims to one event, the greatest origin counts
 */
public record Claim(KeptEvent event, String owner, ByteString origin, boolean retracted) {
  /** Decodes what follows the event in the result of {@link #toBytes}. */
  public static Claim read(KeptEvent event, ByteBuffer in) {
    return new Claim(
        event, Encoder.getText(in), ByteString.copyFrom(Encoder.getBytes(in)), in.get() == 1);
  }

  /** The encoding of the event, followed by the other components. */
  public byte[] toBytes() {
    Encoder out = event.write(new Encoder()).putText(owner).putBytes(origin.toByteArray());
    return out.putByte(retracted ? 1 : 0).toBytes();
  }

  Claim retraction() {
    return new Claim(event.withValue(""), owner, origin, true);
  }
}
