package dev.store.cli.programs;

import dev.store.api.files.FileAccess;
import dev.store.api.files.InputFiles;
import dev.store.api.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file that {@code store render} replaces. New content goes into a candidate in the same directory, which is then renamed.
 * The candidate's name starts with a dot, so that patterns such as {@code conf.d/*.conf} miss it, and keeps the extension.
 *
 * @param path the file itself, and not a symbolic link to it
 */
record TargetFile(Path path) {
    private static final int MAX_LINKS = 40;
    private static final Pattern CANDIDATE = Pattern.compile("\\.store-(\\d{1,18})-(.*)");

    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("------rwx");
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");

    /** Follows symbolic links, also to a file that does not exist yet, so that they stay links. */
    static TargetFile at(Path given) throws IOException {
        if ((Files.exists(given) && !Files.isRegularFile(given)) || InputFiles.isDescriptor(given)) {
            throw new IOException("it is not a regular file");
        }
        Path path = given.toAbsolutePath();
        for (int links = 0; Files.isSymbolicLink(path); links++) {
            if (links == MAX_LINKS) {
                throw new IOException("its symbolic links form a loop");
            }
            path = path.resolveSibling(Files.readSymbolicLink(path));
        }
        if (!Files.isDirectory(path.resolveSibling("."))) {
            throw new IOException("its directory " + path.getParent() + " does not exist");
        }
        return new TargetFile(path);
    }

    boolean has(byte[] content) throws IOException {
        return Files.exists(path)
                && Files.size(path) == content.length
                && Arrays.equals(Files.readAllBytes(path), content);
    }

    /** Whether the file exists, and every user of the machine has some access to it. */
    boolean isOpenToAll() throws IOException {
        return Files.exists(path) && !Collections.disjoint(Files.getPosixFilePermissions(path), OTHERS);
    }

    Path candidate() {
        return path.resolveSibling(".store-" + ProcessHandle.current().pid() + "-" + path.getFileName());
    }

    /** Exists from before the file is replaced until the reload has succeeded, so that a later run repeats the reload. */
    Path reloadMarker() {
        return path.resolveSibling(".store-reload-" + path.getFileName());
    }

    /**
     * Writes the candidate with the owner, group and mode of the file. Only the owner gets access to a secret if the file is new or
     * open to all: the group of such a file was not chosen for a secret, and may contain every user.
     */
    void writeCandidate(byte[] content, boolean secret) throws IOException {
        Path candidate = candidate();
        boolean replaces = Files.exists(path);
        Files.deleteIfExists(candidate);
        try (FileChannel channel = replaces || secret
                ? PrivateFiles.create(candidate)
                : FileChannel.open(candidate, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer rest = ByteBuffer.wrap(content);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            if (replaces) {
                copyOwnerAndMode(candidate, secret);
            }
            channel.force(true);
        }
    }

    private void copyOwnerAndMode(Path candidate, boolean secret) throws IOException {
        PosixFileAttributes wanted = Files.readAttributes(path, PosixFileAttributes.class);
        PosixFileAttributeView view =
                Files.getFileAttributeView(candidate, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        PosixFileAttributes actual = view.readAttributes();
        Set<PosixFilePermission> mode = new HashSet<>(wanted.permissions());
        if (secret && !Collections.disjoint(mode, OTHERS)) {
            mode.retainAll(OWNER);
        }
        try {
            if (!actual.group().equals(wanted.group())) {
                view.setGroup(wanted.group());
            }
            view.setPermissions(mode);
            if (!actual.owner().equals(wanted.owner())) {
                view.setOwner(wanted.owner());
            }
        } catch (FileSystemException e) {
            throw new IOException(
                    "user " + FileAccess.user() + " cannot keep its owner "
                            + wanted.owner().getName() + ":" + wanted.group().getName()
                            + "; change the owner, or run as that user",
                    e);
        }
    }

    void replaceWithCandidate() throws IOException {
        try {
            Files.move(candidate(), path, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            if (String.valueOf(e.getReason()).contains("busy")) {
                throw new IOException("it is a mount point; mount its directory instead", e);
            }
            throw e;
        }
        try (FileChannel directory = FileChannel.open(path.resolveSibling("."))) {
            directory.force(true);
        } catch (IOException e) {
            // Not every file system can sync a directory. After a crash, the next run writes the file again.
        }
    }

    /** Deletes the candidates of runs that were killed. */
    void deleteLeftovers() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path.resolveSibling("."), ".store-*")) {
            for (Path file : files) {
                Matcher name = CANDIDATE.matcher(String.valueOf(file.getFileName()));
                if (name.matches()
                        && name.group(2).equals(String.valueOf(path.getFileName()))
                        && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
