package com.babelqueue.connect.broker.client;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Creates proxies that override some methods of a client library's object, selected by name. A
 * plain proxy would silently stop intercepting a method that an upgrade renames; this class throws
 * instead. Stateless.
 */
public final class Interception {
  private static final Object[] NO_ARGUMENTS = {};

  private Interception() {}

  @FunctionalInterface
  public interface Replacement {
    /**
     * Handles an intercepted call and returns its result.
     *
     * @param arguments empty for a method without parameters
     */
    @Nullable Object call(Object[] arguments) throws Exception;
  }

  /**
   * Returns a proxy that runs the replacements and forwards all other calls to the target.
   *
   * @param replacements by method name; a replacement covers all overloads of its method
   * @throws IllegalStateException when the interface has no method with a replacement's name
   */
  public static <T> T of(Class<T> type, T target, Map<String, Replacement> replacements) {
    Set<String> missing = new TreeSet<>(replacements.keySet());
    Arrays.stream(type.getMethods()).map(Method::getName).forEach(missing::remove);
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "This version of "
              + type.getName()
              + " has no method "
              + String.join(" or ", missing)
              + "; use the client library version that the plugin jar bundles");
    }
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Replacement replacement = replacements.get(method.getName());
          if (replacement != null) {
            return replacement.call(arguments == null ? NO_ARGUMENTS : arguments);
          }
          try {
            return method.invoke(target, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
