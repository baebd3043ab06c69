package dev.store.api.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** Explains a denied file access: which user asked, and who owns the file or directory that is in the way. */
public final class FileAccess {
    private FileAccess() {}

    /** The name of the user that runs this process, or the user id if it has no name, as is common in containers. */
    public static String user() {
        String name = System.getProperty("user.name", "?");
        try {
            return name.equals("?") ? Files.getOwner(Path.of("/proc/self")).getName() : name;
        } catch (IOException e) {
            return name;
        }
    }

    /** Describes why a file could not be read, and what to do if the reason is a missing permission. */
    public static String readFailure(IOException failure) {
        return failure instanceof AccessDeniedException denied
                ? denial(Path.of(denied.getFile())) + "; give " + user() + " read access with chown or chmod"
                : failure.toString();
    }

    /** Names the owner and mode of a path. If the path is missing or hidden, it names those of the closest visible parent. */
    public static String denial(Path path) {
        String denied = "permission denied for user " + user();
        for (Path visible = path.toAbsolutePath().normalize(); visible != null; visible = visible.getParent()) {
            if (Files.exists(visible)) {
                return denied + ownership(visible);
            }
        }
        return denied;
    }

    private static String ownership(Path path) {
        try {
            PosixFileAttributes attributes = Files.readAttributes(path, PosixFileAttributes.class);
            return ": " + path + " belongs to " + attributes.owner().getName() + ":"
                    + attributes.group().getName() + " with mode "
                    + PosixFilePermissions.toString(attributes.permissions());
        } catch (IOException | UnsupportedOperationException e) {
            return ": " + path;
        }
    }
}
