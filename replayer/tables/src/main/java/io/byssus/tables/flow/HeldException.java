package io.byssus.tables.flow;

import io.byssus.definitions.DefinitionName;
import io.byssus.model.ByssusException;
import io.byssus.model.Permission;
import io.byssus.model.ResultConditions;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.runtime.access.Caller;
import io.byssus.tables.TableInput;
import java.util.function.Predicate;

/** Ends a wait that cannot succeed until an operator acts. */
public final class HeldException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient DefinitionName holder;
  private final ResultCondition hold;

  /** Creates the failure for the definition that has a hold. */
  public HeldException(DefinitionName holder, ResultCondition hold) {
    super(hold.getReason());
    this.holder = holder;
    this.hold = hold;
  }

  /** The definitions that the errors of a caller's wait in a namespace may name. */
  public static Predicate<DefinitionName> visible(Caller caller, String namespace) {
    return name ->
        (TableInput.isDerived(name) && name.name().equals(namespace))
            || caller.may(new Permission(Level.DESCRIBE, name.kind(), name.name()));
  }

  /** The error for a caller that has waited in a namespace. */
  public ByssusException toError(Caller caller, String namespace) {
    return ResultConditions.heldError(
        namespace + " is held",
        visible(caller, namespace).test(holder) ? hold : ResultConditions.anonymous(hold));
  }
}
