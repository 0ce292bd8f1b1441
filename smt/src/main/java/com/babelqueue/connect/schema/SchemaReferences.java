package com.babelqueue.connect.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Resolves {@code $ref} within one JSON Schema file, for {@code schema.types=basic} and {@code
 * full}. A reference may be a JSON pointer, an anchor, or the {@code $id} of a bundled schema. It
 * reads no other file and no URL. Errors are {@link IllegalArgumentException}s whose message needs
 * a prefix such as "The file". Not thread-safe.
 */
public final class SchemaReferences {

  static final int MAX_REF_CHAIN = 1_000;

  /** The keywords whose values are data, not subschemas, so any {@code id} in them is ignored. */
  private static final Set<String> DATA = Set.of("default", "const", "enum", "example", "examples");

  private static final Set<String> DEFINITIONS = Set.of("$defs", "definitions");
  private static final Set<String> BY_NAME =
      Set.of("properties", "patternProperties", "dependencies", "dependentSchemas");
  private static final Pattern NOT_IN_URI = Pattern.compile("[^\\w.~:/?@!$&'()*+,;=%-]");

  /**
   * A schema resource: the whole file, or a subschema with its own URI from {@code $id}.
   *
   * @param bundled whether the subschema is under {@code $defs} or {@code definitions}, and so
   *     reachable only by reference
   */
  private record Resource(
      URI address,
      JsonNode schema,
      boolean bundled,
      Map<String, JsonNode> anchors,
      @Nullable Resource outer) {}

  private final Resource file;
  private final Map<URI, Resource> resources = new HashMap<>();
  private final IdentityHashMap<JsonNode, Resource> scopes = new IdentityHashMap<>();

  /** The root schema and the reference targets that are being followed. */
  private final Set<JsonNode> open = Collections.newSetFromMap(new IdentityHashMap<>());

  /**
   * Indexes a schema file.
   *
   * @param fileName the name by which a schema without an {@code $id} may refer to itself
   */
  public SchemaReferences(JsonNode root, String fileName) {
    file =
        new Resource(resolve(URI.create("file:/"), fileName), root, false, new HashMap<>(), null);
    resources.put(file.address(), file);
    open.add(root);
    index(root, file, false, true);
  }

  public JsonNode root() {
    return file.schema();
  }

  /**
   * Checks a subschema's keywords, and resolves its {@code $ref}. Until {@link #leave}, another
   * reference to the same target counts as recursive.
   *
   * @return the target; null if the reference is absent or recursive
   */
  @Nullable JsonNode enter(JsonNode schema) {
    KeywordTypes.check(schema);
    String reference = schema.path("$ref").stringValue(null);
    if (reference == null) {
      return null;
    }
    JsonNode target = target(reference, scopes.getOrDefault(schema, file));
    if (!open.add(target)) {
      return null;
    }
    if (open.size() - 1 > MAX_REF_CHAIN) {
      throw new IllegalArgumentException(SchemaFile.TOO_DEEP);
    }
    return target;
  }

  void leave(JsonNode target) {
    open.remove(target);
  }

  /**
   * Records the addresses, anchors and reference scopes in a schema and its subschemas.
   *
   * @param plainId whether {@code id} counts as {@code $id}, as it does up to draft 4
   */
  private void index(JsonNode schema, Resource outer, boolean bundled, boolean plainId) {
    if (!schema.isObject()) {
      schema.forEach(part -> index(part, outer, false, plainId));
      return;
    }
    String dialect = schema.path("$schema").stringValue(null);
    boolean old = dialect == null ? plainId : dialect.matches(".*draft-0[0-4].*");
    String id = schema.path(old && !schema.has("$id") ? "id" : "$id").stringValue(null);
    Resource scope = id == null ? outer : identify(schema, id, outer, bundled);
    for (String keyword : List.of("$anchor", "$dynamicAnchor")) {
      if (schema.path(keyword).isString()) {
        scope.anchors().putIfAbsent(schema.path(keyword).stringValue(), schema);
      }
    }
    if (schema.has("$ref")) {
      scopes.put(schema, scope);
    }
    for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
      boolean definitions = DEFINITIONS.contains(keyword.getKey());
      if (definitions || BY_NAME.contains(keyword.getKey())) {
        keyword.getValue().forEach(part -> index(part, scope, definitions, old));
      } else if (!DATA.contains(keyword.getKey())) {
        index(keyword.getValue(), scope, false, old);
      }
    }
  }

  /**
   * Registers the address and anchor that an {@code $id} defines, and returns the scope for the
   * schema's own references.
   */
  private Resource identify(JsonNode schema, String id, Resource outer, boolean bundled) {
    String[] parts = id.split("#", 2);
    Resource scope = outer;
    if (!parts[0].isEmpty()) {
      URI address = resolve(outer.address(), parts[0]);
      scope = new Resource(address, schema, bundled, new HashMap<>(), outer);
      resources.putIfAbsent(address, scope);
    }
    if (parts.length > 1) {
      scope.anchors().putIfAbsent(parts[1], schema);
    }
    return scope;
  }

  private JsonNode target(String reference, Resource scope) {
    String[] parts = reference.split("#", 2);
    String fragment = parts.length > 1 ? parts[1] : "";
    Resource resource = parts[0].isEmpty() ? scope : resourceAt(parts[0], scope);
    if (resource == null) {
      throw new IllegalArgumentException(
          "has the $ref "
              + reference
              + ", which is in another file; bundle the files into one with Sourcemeta's command"
              + " 'jsonschema bundle FILE --resolve FOLDER', or remove the $ref to keep that value"
              + " as JSON text");
    }
    if (parts[0].isEmpty() && fragment.isEmpty() && !scope.bundled()) {
      // Outside a bundled schema, a bare # is always recursive. Returning the root makes enter()
      // treat it as recursive.
      return root();
    }
    // Also tries the enclosing scopes: many files use root-relative pointers in subschemas that
    // have an $id.
    for (; resource != null; resource = parts[0].isEmpty() ? resource.outer() : null) {
      JsonNode target = find(resource, fragment);
      if (!target.isMissingNode()) {
        return target;
      }
    }
    throw new IllegalArgumentException(
        "has the $ref "
            + reference
            + ", but no schema at that place; correct the $ref, or add the definition");
  }

  /**
   * Finds the resource at an address. Also tries the enclosing scopes, since schema bundlers write
   * addresses relative to the file's root.
   */
  private @Nullable Resource resourceAt(String address, Resource scope) {
    Resource resource = resources.get(resolve(scope.address(), address));
    Resource outer = scope.outer();
    return resource != null || outer == null ? resource : resourceAt(address, outer);
  }

  /**
   * Resolves a fragment, first percent-decoded and then literally, since some generators do not
   * encode a % in a name.
   */
  private static JsonNode find(Resource resource, String fragment) {
    for (String name : List.of(decoded(fragment), fragment)) {
      JsonNode target =
          name.isEmpty() || name.startsWith("/")
              ? resource.schema().at(name)
              : resource.anchors().get(name);
      if (target != null && !target.isMissingNode()) {
        return target;
      }
    }
    return MissingNode.getInstance();
  }

  private static String decoded(String fragment) {
    try {
      return URLDecoder.decode(fragment.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException e) {
      return fragment;
    }
  }

  /**
   * Resolves an address against a base. An address that is not a valid URI is percent-encoded, so
   * that references to it still match and the file is not refused.
   */
  private static URI resolve(URI base, String address) {
    // Java 17 leaves out the slash between a host without a path and a relative address.
    URI folder = "".equals(base.getPath()) ? base.resolve("/") : base;
    try {
      return folder.resolve(
          new URI(NOT_IN_URI.matcher(address).replaceAll(found -> encoded(found.group()))));
    } catch (URISyntaxException e) {
      return folder.resolve(encoded(address));
    }
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }
}
