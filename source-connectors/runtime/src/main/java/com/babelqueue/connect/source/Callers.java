package com.babelqueue.connect.source;

import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/**
 * Tells who reads a record: a transform, or Connect behind the last of them. Connect gives a task
 * no other sign of that (CONNECT-28). Stateless.
 */
public final class Callers {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private Callers() {}

  /** The class name of the transform or predicate that this thread is in; empty for none. */
  public static String transform() {
    return STACK.walk(
        frames ->
            frames
                .map(StackWalker.StackFrame::getDeclaringClass)
                .filter(
                    type ->
                        Transformation.class.isAssignableFrom(type)
                            || Predicate.class.isAssignableFrom(type))
                .findFirst()
                .map(Class::getName)
                .orElse(""));
  }
}
