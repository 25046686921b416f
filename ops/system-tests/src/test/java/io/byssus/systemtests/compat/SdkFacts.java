package io.byssus.systemtests.compat;

import io.byssus.systemtests.JavaSource;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The public types of the Java SDK, and the types of {@code io.byssus.model} that their signatures
 * expose. Signatures include type parameters with their bounds, so they determine the binary
 * descriptors. An inherited member is listed under each subtype, so it may move to a supertype.
 */
final class SdkFacts {
  private static final Pattern PUBLIC_PACKAGE =
      Pattern.compile("io\\.byssus\\.client(?!\\.(calls|direct|stamps|internal)\\b)(\\..+)?");
  private static final Pattern MODEL_TYPE = Pattern.compile("io\\.byssus\\.model(\\.[\\w$]+)+");
  private static final int VISIBLE = Modifier.PUBLIC | Modifier.PROTECTED;

  private SdkFacts() {}

  static void collect(Build build, PublicApi api) throws ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>();
    for (JavaSource source : build.tree().mainSources()) {
      if (PUBLIC_PACKAGE.matcher(source.packageName()).matches()
          && !source.path().endsWith("/package-info.java")) {
        types.add(build.load(Build.className(source)));
      }
    }
    Set<Class<?>> described = new HashSet<>();
    while (!types.isEmpty()) {
      Class<?> type = types.remove(types.size() - 1);
      if (isVisible(type.getModifiers()) && described.add(type)) {
        types.addAll(List.of(type.getDeclaredClasses()));
        Matcher exposed = MODEL_TYPE.matcher(String.join(" ", describe(type, api)));
        while (exposed.find()) {
          types.add(build.load(exposed.group()));
        }
      }
    }
  }

  /** Adds the facts of one type to the API, and returns them. */
  static List<String> describe(Class<?> type, PublicApi api) {
    String subject = "sdk " + type.getName();
    boolean extensible = isExtensible(type);
    List<String> facts = new ArrayList<>();
    facts.add(
        modifiers(type.getModifiers())
            + typeParameters(type.getTypeParameters())
            + (type.isInterface() ? "interface" : "class"));
    if (extensible) {
      facts.add("can be extended");
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isVisible(constructor.getModifiers())) {
        facts.add(signature(constructor, "constructor"));
        if (!Modifier.isAbstract(type.getModifiers())) {
          facts.add("can be instantiated");
        }
      }
    }
    addMembers(type, extensible, facts);
    for (Method method : type.getMethods()) {
      if (extensible && Modifier.isAbstract(method.getModifiers())) {
        api.require(subject, "an implementation of " + signature(method));
      }
    }
    facts.forEach(fact -> api.add(subject, fact));
    return facts;
  }

  /** Adds the members and supertypes that a type declares or inherits. */
  private static void addMembers(Class<?> owner, boolean extensible, List<String> facts) {
    for (Field field : owner.getDeclaredFields()) {
      if (isVisible(field.getModifiers())) {
        String typed = field.getGenericType().getTypeName() + " " + field.getName();
        facts.add(modifiers(field.getModifiers()) + typed);
        if (!Modifier.isFinal(field.getModifiers())) {
          facts.add("can assign " + typed);
        }
      }
    }
    for (Method method : owner.getDeclaredMethods()) {
      if (isVisible(method.getModifiers()) && !method.isSynthetic()) {
        facts.add(signature(method));
        if (extensible && (method.getModifiers() & (Modifier.FINAL | Modifier.STATIC)) == 0) {
          facts.add("can override " + signature(method));
        }
      }
    }
    List<Type> parents = new ArrayList<>(List.of(owner.getGenericInterfaces()));
    if (owner.getSuperclass() != null && owner.getSuperclass() != Object.class) {
      parents.add(owner.getGenericSuperclass());
    }
    for (Type parent : parents) {
      Class<?> raw =
          (Class<?>) (parent instanceof ParameterizedType generic ? generic.getRawType() : parent);
      if (isVisible(raw.getModifiers())) {
        facts.add("is a " + parent.getTypeName());
      }
      // The JDK's own members and supertypes differ between its versions.
      if (raw.getName().startsWith("io.byssus.")) {
        addMembers(raw, extensible, facts);
      }
    }
  }

  private static boolean isExtensible(Class<?> type) {
    return !Modifier.isFinal(type.getModifiers())
        && !type.isSealed()
        && (type.isInterface()
            || Arrays.stream(type.getDeclaredConstructors())
                .anyMatch(constructor -> isVisible(constructor.getModifiers())));
  }

  private static String signature(Method method) {
    return signature(method, method.getGenericReturnType().getTypeName() + " " + method.getName());
  }

  private static String signature(Executable member, String name) {
    String parameters = names(member.getGenericParameterTypes(), ", ");
    String thrown = names(member.getGenericExceptionTypes(), ", ");
    return modifiers(member.getModifiers())
        + typeParameters(member.getTypeParameters())
        + name
        + "("
        + (member.isVarArgs() ? parameters.replaceAll("\\[]$", "...") : parameters)
        + ")"
        + (thrown.isEmpty() ? "" : " throws " + thrown);
  }

  private static String typeParameters(TypeVariable<?>[] variables) {
    return variables.length == 0
        ? ""
        : Arrays.stream(variables)
            .map(variable -> variable.getName() + " extends " + names(variable.getBounds(), " & "))
            .collect(Collectors.joining(", ", "<", "> "));
  }

  private static String names(Type[] types, String separator) {
    return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(separator));
  }

  /** Omits {@code final} and {@code abstract}: removing them is compatible. */
  private static String modifiers(int modifiers) {
    return Modifier.toString(modifiers & (VISIBLE | Modifier.STATIC)) + " ";
  }

  private static boolean isVisible(int modifiers) {
    return (modifiers & VISIBLE) != 0;
  }
}
