package io.byssus.systemtests;

import io.byssus.systemtests.SourceTree.Module;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rules that keep the tree as it is meant to be; each yields what violates it, for people. */
final class SourceRules {
  static final int MOST_LINES = 400;

  private static final Pattern BAD_NAME =
      Pattern.compile(
          "(Base|Abstract)[A-Z].*|.*(Impl|Manager|Utils?|Helpers?|Common|Info|Data|Processor)");

  /** A job that main code does in one place. */
  enum Mechanism {
    THREAD(
        "creates a thread; use ServiceLoop or Threads",
        "new Thread\\s*\\(|Thread\\s*\\.\\s*of(Platform|Virtual)|Executors\\s*\\.\\s*new|new"
            + " (Scheduled)?ThreadPoolExecutor"),
    SLEEP("sleeps; use Await or Backoff", "(Thread|SECONDS)\\s*\\.\\s*sleep\\b"),
    WALL_CLOCK("reads the wall clock; take a Clock", "System\\s*\\.\\s*currentTimeMillis\\b"),
    KAFKA_CLIENT(
        "creates a Kafka client; use KafkaClients",
        "new Kafka(Producer|Consumer)\\b|Admin(Client)?\\s*\\.\\s*create\\b"),
    TOPIC("creates a topic; use Topics", "new NewTopic\\b");

    private final String advice;
    private final Pattern pattern;

    Mechanism(String advice, String pattern) {
      this.advice = advice;
      this.pattern = Pattern.compile(pattern);
    }
  }

  private SourceRules() {}

  /** A module names only modules that stand above it. */
  static List<String> upwardDependencies(List<Module> modules) {
    var above = new HashSet<String>();
    var violations = new ArrayList<String>();
    for (Module module : modules) {
      for (String dependency : new TreeSet<>(module.dependencies())) {
        if (!above.contains(dependency)) {
          violations.add(module.path() + " depends on " + dependency + ", which is not above it");
        }
      }
      above.add(module.artifactId());
    }
    return violations;
  }

  /**
   * A top-level folder depends only on those before it. The exception is a module that needs
   * nothing outside its own folder, such as the embedded Kafka: tests anywhere may use it, but main
   * code may not.
   */
  static List<String> dependenciesOnLaterFolders(List<String> folders, List<Module> modules) {
    var violations = new ArrayList<String>();
    for (Module user : modules) {
      for (Module used : modules) {
        boolean later = folders.indexOf(used.folder()) > folders.indexOf(user.folder());
        if (later
            && user.dependencies().contains(used.artifactId())
            && (leavesItsFolder(used, modules) || importsInMainCode(user, used))) {
          violations.add(user.path() + " depends on " + used.path() + ", in a later folder");
        }
      }
    }
    return violations;
  }

  private static boolean leavesItsFolder(Module module, List<Module> modules) {
    return modules.stream()
        .filter(other -> module.dependencies().contains(other.artifactId()))
        .anyMatch(
            other -> !other.folder().equals(module.folder()) || leavesItsFolder(other, modules));
  }

  private static boolean importsInMainCode(Module user, Module used) {
    Set<String> packages =
        used.mainSources().stream().map(JavaSource::packageName).collect(Collectors.toSet());
    return user.mainSources().stream()
        .flatMap(source -> source.imports().stream())
        .anyMatch(name -> packageOf(name, packages).isPresent());
  }

  /** No module of one group names a module of another: they meet on the wire. */
  static List<String> dependenciesAmong(List<String> groups, List<Module> modules) {
    Map<String, String> groupOf = new HashMap<>();
    for (Module module : modules) {
      groups.stream()
          .filter(group -> (module.path() + "/").startsWith(group + "/"))
          .forEach(group -> groupOf.put(module.artifactId(), group));
    }
    var violations = new ArrayList<String>();
    for (Module module : modules) {
      String own = groupOf.get(module.artifactId());
      for (String dependency : new TreeSet<>(module.dependencies())) {
        String other = groupOf.get(dependency);
        if (own != null && other != null && !own.equals(other)) {
          violations.add(module.path() + " depends on " + dependency);
        }
      }
    }
    return violations;
  }

  /** A library is used, by import or by full name, only below these folders. */
  static List<String> usedOutside(List<String> folders, String library, List<JavaSource> sources) {
    var use = Pattern.compile("\\b" + Pattern.quote(library) + "\\.");
    return violating(
        sources,
        source ->
            folders.stream().noneMatch(folder -> source.path().startsWith(folder + "/"))
                && use.matcher(source.code()).find(),
        library + " is used outside of " + String.join(" and ", folders));
  }

  /** What lies in a folder uses nothing of ours but itself, by import or by full name. */
  static List<String> oursUsedIn(String folder, String itself, List<JavaSource> sources) {
    var use = Pattern.compile("\\bio\\.byssus\\.(?!" + Pattern.quote(itself) + "\\b)");
    return violating(
        sources,
        source -> source.path().startsWith(folder + "/") && use.matcher(source.code()).find(),
        "uses more of ours than " + itself);
  }

  /** Finds the sources that use JDBC or name a database product, even in a comment or a message. */
  static List<String> namingADatabase(List<JavaSource> sources) {
    var name = Pattern.compile("(?i)\\bjavax?\\.sql\\b|jdbc|maria|mysql|postgres|dynamo");
    return violating(
        sources,
        source -> name.matcher(source.text()).find(),
        "names a database; put what is specific to it in replayer/tables");
  }

  /** The sources that declare an implementation of some interfaces, given as a pattern. */
  static List<JavaSource> implementing(String interfaces, List<JavaSource> sources) {
    var clause = Pattern.compile("\\bimplements\\s+(\\w+,\\s*)*(" + interfaces + ")\\b");
    return sources.stream().filter(source -> clause.matcher(source.code()).find()).toList();
  }

  /** Finds tests of the type that a file declares, and casts to it, outside that file's package. */
  static List<String> testingTheTypeOf(JavaSource declaration, List<JavaSource> sources) {
    String type = declaration.types().get(0);
    var test = Pattern.compile("instanceof\\s+%1$s\\b|\\(%1$s\\)|\\b%1$s\\.class".formatted(type));
    return violating(
        sources,
        source ->
            !source.packageName().equals(declaration.packageName())
                && source.code().contains(type)
                && test.matcher(source.code()).find(),
        "tests for " + type + "; add a method to its interface instead");
  }

  /** Finds the names of some kinds of definitions as string literals. */
  static List<String> namingAKind(Set<String> kinds, List<JavaSource> sources) {
    return violating(
        sources,
        source -> kinds.stream().anyMatch(kind -> source.text().contains('"' + kind + '"')),
        "names a kind; declare a property in DefinitionKind instead");
  }

  static List<String> badNames(List<JavaSource> sources) {
    var violations = new ArrayList<String>();
    for (JavaSource source : sources) {
      for (String type : source.types()) {
        if (BAD_NAME.matcher(type).matches()) {
          violations.add(source.path() + ": " + type + " does not say what it is");
        }
      }
    }
    return violations;
  }

  /** Only the allowed files and folders do by hand what a shared class is there for. */
  static List<String> handMade(
      Mechanism mechanism, List<JavaSource> sources, List<String> allowed) {
    return violating(
        sources,
        source ->
            allowed.stream().noneMatch(source.path()::startsWith)
                && mechanism.pattern.matcher(source.code()).find(),
        mechanism.advice);
  }

  /** A wait that ignores every exception hides an internal error that later clears. */
  static List<String> ignoringAllExceptions(List<JavaSource> sources) {
    var blanket =
        Pattern.compile(
            "\\bignoreExceptions(ByDefault)?\\s*\\(\\s*\\)|\\bignoreExceptionsInstanceOf\\s*\\(\\s*"
                + "(Throwable|Exception|RuntimeException)\\b");
    return violating(
        sources,
        source -> blanket.matcher(source.code()).find(),
        "ignores every exception while it waits; name the expected ones, or use Retryable");
  }

  static List<String> tooLong(List<JavaSource> sources) {
    return violating(
        sources, source -> source.lines() > MOST_LINES, "is longer than " + MOST_LINES + " lines");
  }

  /** The packages with too many files. Main and test code are counted separately. */
  static List<String> largePackages(List<JavaSource> sources, int maxFiles) {
    Map<String, Integer> files = new TreeMap<>();
    for (JavaSource source : sources) {
      files.merge(source.path().substring(0, source.path().lastIndexOf('/')), 1, Integer::sum);
    }
    return files.entrySet().stream()
        .filter(folder -> folder.getValue() > maxFiles)
        .map(
            folder -> folder.getKey() + " has " + folder.getValue() + " files; split it by feature")
        .toList();
  }

  /** A package belongs to one module. */
  static List<String> splitPackages(List<Module> modules) {
    Map<String, Set<String>> owners = new TreeMap<>();
    for (Module module : modules) {
      for (JavaSource source : module.mainSources()) {
        owners.computeIfAbsent(source.packageName(), name -> new TreeSet<>()).add(module.path());
      }
    }
    return owners.entrySet().stream()
        .filter(owner -> owner.getValue().size() > 1)
        .map(owner -> owner.getKey() + " is split over " + owner.getValue())
        .toList();
  }

  /** The packages of ours that import one another in a circle; one circle is enough to fail. */
  static List<String> packageCycles(List<JavaSource> sources) {
    Map<String, Set<String>> imports = new TreeMap<>();
    sources.forEach(source -> imports.put(source.packageName(), new TreeSet<>()));
    for (JavaSource source : sources) {
      for (String name : source.imports()) {
        packageOf(name, imports.keySet())
            .filter(other -> !other.equals(source.packageName()))
            .ifPresent(imports.get(source.packageName())::add);
      }
    }
    var done = new HashSet<String>();
    for (String start : imports.keySet()) {
      var cycle = cycleFrom(start, imports, new LinkedHashSet<>(), done);
      if (!cycle.isEmpty()) {
        return List.of(String.join(" -> ", cycle));
      }
    }
    return List.of();
  }

  /** The longest known package that an imported name lies in. */
  private static Optional<String> packageOf(String name, Set<String> packages) {
    return packages.stream()
        .filter(candidate -> (name + ".").startsWith(candidate + "."))
        .max(Comparator.comparingInt(String::length));
  }

  private static List<String> cycleFrom(
      String at, Map<String, Set<String>> imports, LinkedHashSet<String> path, Set<String> done) {
    if (path.contains(at)) {
      var cycle = new ArrayList<>(path);
      cycle.subList(0, cycle.indexOf(at)).clear();
      cycle.add(at);
      return cycle;
    }
    if (!done.contains(at)) {
      path.add(at);
      for (String next : imports.get(at)) {
        var cycle = cycleFrom(next, imports, path, done);
        if (!cycle.isEmpty()) {
          return cycle;
        }
      }
      path.remove(at);
      done.add(at);
    }
    return List.of();
  }

  private static List<String> violating(
      List<JavaSource> sources, Predicate<JavaSource> violates, String what) {
    return sources.stream().filter(violates).map(source -> source.path() + ": " + what).toList();
  }
}
