package com.babelqueue.connect.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.library.GeneralCodingRules;
import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Names, calls and sizes that shipped code does without. */
class CodeRulesTest {
  private static final int MOST_LINES = 65;
  private static final int MOST_CLASSES = 35;
  private static final String LOGGING = "com.babelqueue.connect.logging.";

  @Test
  void namesSayWhatAClassIs() {
    noClasses()
        .should()
        .haveNameMatching(".*(Utils?|Helpers?|Managers?|Impl)(\\$.*)?")
        .check(Modules.all().shippedClasses());
  }

  /** From a method's first statement to the last call or field access in it, lambdas included. */
  @Test
  void methodsStayShort() {
    Map<String, Integer> lengths = new TreeMap<>();
    for (JavaClass type : Modules.all().shippedClasses()) {
      for (JavaMethod method : type.getMethods()) {
        IntSummaryStatistics lines =
            method.getAccessesFromSelf().stream()
                .mapToInt(JavaAccess::getLineNumber)
                .summaryStatistics();
        if (lines.getCount() > 0 && lines.getMax() - lines.getMin() >= MOST_LINES) {
          lengths.put(method.getFullName(), lines.getMax() - lines.getMin() + 1);
        }
      }
    }
    assertThat(lengths).as("methods of more than %s lines", MOST_LINES).isEmpty();
  }

  @Test
  void noClassKnowsTooManyOthers() {
    Map<String, Long> coupled = new TreeMap<>();
    for (JavaClass type : Modules.all().shippedClasses()) {
      long others =
          type.getDirectDependenciesFromSelf().stream()
              .map(dependency ->
                  dependency
                      .getTargetClass()
                      .getBaseComponentType()
                      .getName()
                      .replaceFirst("\\$.*", ""))
              .filter(name -> name.startsWith("com.babelqueue.") && !name.equals(type.getName()))
              .distinct()
              .count();
      if (others > MOST_CLASSES) {
        coupled.put(type.getName(), others);
      }
    }
    assertThat(coupled).as("classes that use more than %s of ours", MOST_CLASSES).isEmpty();
  }

  @Test
  void timeComesFromAClock() {
    noClasses()
        .should()
        .accessTargetWhere(isMethod("java.lang.System", "currentTimeMillis"))
        .because("tests must be able to steer the time: inject a Clock or a LongSupplier")
        .check(Modules.all().shippedClasses());
  }

  @Test
  void lettersChangeCaseInANamedLocale() {
    noClasses()
        .should()
        .accessTargetWhere(
            isMethod("java.lang.String", "toLowerCase")
                .or(isMethod("java.lang.String", "toUpperCase"))
                .and(takesNothing()))
        .because("the default locale may be Turkish: use Locale.ROOT")
        .check(Modules.all().shippedClasses());
  }

  @Test
  void foreignTextIsEscapedInTheLog() {
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName(LOGGING + "EscapingLogger")
        .and()
        .doNotHaveFullyQualifiedName(LOGGING + "ClientLogger")
        .and()
        .doNotHaveSimpleName("LogContext")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.slf4j..", "org.apache.log4j..", "java.util.logging..")
        .orShould(GeneralCodingRules.ACCESS_STANDARD_STREAMS)
        .because("a message's id can hold line breaks: log with EscapingLogger")
        .check(Modules.all().shippedClasses());
  }

  @Test
  void foreignTextIsEscapedInWhatConnectPrints() {
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName(LOGGING + "ConnectErrors")
        .should()
        .accessTargetWhere(makesConnectsExceptions())
        .because("Connect logs them and shows them over REST: make them with ConnectErrors")
        .check(Modules.all().shippedClasses());
  }

  @Test
  void threadsHaveConnectsLogContext() {
    noClasses()
        .that()
        .doNotHaveSimpleName("LogContext")
        .should()
        .accessTargetWhere(isMethod("java.lang.Thread", "<init>").or(makesBareThreads()))
        .because("their lines begin with [connector|task] only then: use LogContext.thread")
        .check(Modules.all().shippedClasses());
  }

  private static DescribedPredicate<JavaAccess<?>> makesBareThreads() {
    return DescribedPredicate.describe(
        "has an executor make threads of its own",
        access ->
            access.getTarget().getOwner().getName().equals("java.util.concurrent.Executors")
                && !access.getTarget().getFullName().contains("ThreadFactory"));
  }

  /** Constructors, those of subclasses among them, which call them. */
  private static DescribedPredicate<JavaAccess<?>> makesConnectsExceptions() {
    return DescribedPredicate.describe(
        "makes an exception of Connect",
        access ->
            access.getTarget().getName().equals("<init>")
                && access
                    .getTarget()
                    .getOwner()
                    .getPackageName()
                    .equals("org.apache.kafka.connect.errors"));
  }

  /** Calls as well as method references. */
  private static DescribedPredicate<JavaAccess<?>> isMethod(String owner, String name) {
    return DescribedPredicate.describe(
        owner + "." + name,
        access ->
            access.getTarget().getOwner().getName().equals(owner)
                && access.getTarget().getName().equals(name));
  }

  private static DescribedPredicate<JavaAccess<?>> takesNothing() {
    return DescribedPredicate.describe(
        "without arguments", access -> access.getTarget().getFullName().endsWith("()"));
  }
}
