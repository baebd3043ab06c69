package dev.store.cli.layouts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

/** Detects a file that is read both as a secret and, through a symbolic or hard link, as plain text. */
public final class SecretFiles {
    private record Use(Path file, boolean secret) {}

    private final Map<Object, Use> uses = new HashMap<>();

    /** Records how a file is read, and fails if that contradicts another of its names. */
    public void add(Path file, boolean secret) throws IOException {
        Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        Use other = uses.putIfAbsent(inode == null ? file.toRealPath() : inode, new Use(file, secret));
        if (other != null && other.secret != secret) {
            throw FileTree.invalid(
                    (secret ? other.file : file).toString(),
                    "is the same file as the secret " + (secret ? file : other.file)
                            + " (expected: a secret too, or no link)");
        }
    }
}
