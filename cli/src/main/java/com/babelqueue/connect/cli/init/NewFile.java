package com.babelqueue.connect.cli.init;

import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.console.TextFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Creates a file, optionally readable only by its owner. Stateless. */
public final class NewFile {
  private NewFile() {}

  /** Whether every user may read the file. False on Windows, which lacks POSIX permissions. */
  static boolean isPublic(Path file) throws IOException {
    return hasMode(file)
        && Files.getPosixFilePermissions(file)
            .containsAll(List.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ));
  }

  public static void write(Path file, String text, boolean ownerOnly, Terminal terminal) {
    try {
      if (ownerOnly && hasMode(file)) {
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      } else {
        Files.createFile(file);
        if (ownerOnly && !restrictAcl(file)) {
          terminal.note(
              "warning: Access to "
                  + file
                  + " cannot be restricted, and it may hold secrets. Move it to a private folder.");
        }
      }
      Files.writeString(file, text);
    } catch (FileAlreadyExistsException e) {
      throw new CommandFailure(file + " exists already. Remove it, or choose another name.", e);
    } catch (IOException e) {
      throw new CommandFailure("Cannot write " + file + ": " + TextFile.why(e) + ".", e);
    }
  }

  private static boolean hasMode(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /**
   * Replaces the inherited ACL with one for the owner only. Returns false on a drive without ACLs.
   */
  private static boolean restrictAcl(Path file) {
    AclFileAttributeView acl = Files.getFileAttributeView(file, AclFileAttributeView.class);
    if (acl == null) {
      return false;
    }
    try {
      acl.setAcl(
          List.of(
              AclEntry.newBuilder()
                  .setType(AclEntryType.ALLOW)
                  .setPrincipal(acl.getOwner())
                  .setPermissions(AclEntryPermission.values())
                  .build()));
      return Files.getFileStore(file).supportsFileAttributeView(AclFileAttributeView.class);
    } catch (IOException e) {
      return false;
    }
  }
}
