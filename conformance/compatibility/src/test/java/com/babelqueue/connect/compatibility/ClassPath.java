package com.babelqueue.connect.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Resolves classes and members in some jars, without loading a class. Names have slashes. */
final class ClassPath implements AutoCloseable {
  /** A member as a class file refers to it; the owner may have inherited it. */
  record Reference(String owner, String name, String descriptor) {}

  private final URLClassLoader files;
  private final Map<String, Optional<ClassModel>> parsed = new HashMap<>();

  ClassPath(List<Path> jars, ClassLoader parent) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path jar : jars) {
      urls.add(jar.toUri().toURL());
    }
    files = new URLClassLoader(urls.toArray(URL[]::new), parent);
  }

  /** The names of the superclass and the interfaces that a class declares. */
  static List<String> parents(ClassModel type) {
    return Stream.concat(type.superclass().stream(), type.interfaces().stream())
        .map(ClassEntry::asInternalName)
        .toList();
  }

  Optional<ClassModel> find(String name) {
    return parsed.computeIfAbsent(name, this::parse);
  }

  /** The class that declares the member: its owner, or the first ancestor that has it. */
  Optional<String> declarer(Reference member) {
    Optional<ClassModel> owner = find(member.owner());
    if (owner.isPresent() && declares(owner.get(), member)) {
      return Optional.of(member.owner());
    }
    if (owner.isEmpty() || member.name().equals("<init>")) {
      return Optional.empty();
    }
    return parents(owner.get()).stream()
        .flatMap(
            parent -> declarer(new Reference(parent, member.name(), member.descriptor())).stream())
        .findFirst();
  }

  private static boolean declares(ClassModel type, Reference member) {
    return type.methods().stream()
            .anyMatch(method ->
                method.methodName().equalsString(member.name())
                    && method.methodType().equalsString(member.descriptor()))
        || type.fields().stream()
            .anyMatch(field ->
                field.fieldName().equalsString(member.name())
                    && field.fieldType().equalsString(member.descriptor()));
  }

  private Optional<ClassModel> parse(String name) {
    try (InputStream in = files.getResourceAsStream(name + ".class")) {
      return in == null ? Optional.empty() : Optional.of(ClassFile.of().parse(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
