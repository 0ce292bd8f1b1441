package com.babelqueue.connect.source;

import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/**
 * Inspects the call stack to find out whether a transform or Connect itself is reading a record.
 * Connect has no API that tells the task (CONNECT-28). Stateless.
 */
public final class Callers {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private Callers() {}

  /**
   * Returns the class name of the transform or predicate that this thread is running; empty if
   * none.
   */
  public static String transform() {
    return STACK.walk(frames ->
        frames
            .map(StackWalker.StackFrame::getDeclaringClass)
            .filter(type ->
                Transformation.class.isAssignableFrom(type)
                    || Predicate.class.isAssignableFrom(type))
            .findFirst()
            .map(Class::getName)
            .orElse(""));
  }
}
