package dev.store.api.configuration;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.files.AbandonedFiles;
import dev.store.api.files.AtomicFiles;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSubscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The on-disk cache of the last delivered versions, one file per entry, which lets an application start without the
 * cluster. Files are replaced atomically, and corrupt files are ignored.
 *
 * <p>File format: an eight-byte magic number, the SHA-256 of the rest, and the entry as a protobuf message. The file
 * of a secret entry that may not be cached has only a magic number of its own.
 */
final class ConfigCache {
    private static final byte[] MAGIC = "STORECF1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] WITHHELD = "STORESEC".getBytes(StandardCharsets.US_ASCII);
    private static final int HASH_BYTES = 32;
    private static final String SUFFIX = ".config";
    private static final Pattern PART = Pattern.compile(".+\\.config\\.\\d+-\\d+\\.part");
    private static final int CREATE_ATTEMPTS = 10;

    private final Path directory;
    private final CacheMarkers markers;
    private final boolean withSecrets;

    /** For a cache of resolved entries, the cache of stored entries in the same directory. */
    private final @Nullable ConfigCache unresolved;

    ConfigCache(Path directory, String namespace, boolean withSecrets) {
        this(directory, namespace, withSecrets, null);
    }

    /** Resolved entries have a directory of their own, so that no subscriber takes one form for the other. */
    static ConfigCache resolved(Path directory, String namespace, boolean withSecrets) {
        return new ConfigCache(
                directory.resolve(".resolved"),
                namespace,
                withSecrets,
                new ConfigCache(directory, namespace, withSecrets));
    }

    private ConfigCache(Path directory, String namespace, boolean withSecrets, @Nullable ConfigCache unresolved) {
        this.unresolved = unresolved;
        this.withSecrets = withSecrets;
        this.directory = directory.resolve(namespace.isEmpty() ? "default" : namespace);
        this.markers = new CacheMarkers(this.directory);
    }

    /**
     * The cache from which a subscription starts. Until a resolved subscription has saved anything, the stored entries of an
     * earlier run serve too, if resolving would not change them.
     */
    ConfigCache source(ConfigSubscription subscription) {
        return unresolved != null
                        && !markers.cover(subscription)
                        && names().stream().noneMatch(name -> CacheMarkers.follows(subscription, name))
                        && unresolved.read().stream()
                                .noneMatch(version -> CacheMarkers.follows(subscription, version.name())
                                        && version.text().contains("${"))
                ? unresolved
                : this;
    }

    /** Returns the version of an entry, marked as stale, if its file is intact. */
    Optional<ConfigVersion> read(ConfigName name) {
        return Optional.ofNullable(readable(file(name)))
                .filter(version -> version.name().equals(name));
    }

    /** Records that a first run has begun to write, so that its files do not count as complete. */
    void markIncomplete() {
        if (files().isEmpty()) {
            markers.create();
        }
    }

    /** Records that all entries of a subscription have been written. */
    void markComplete(ConfigSubscription subscription) {
        markers.add(subscription);
    }

    /** Returns whether an entry of the subscription that has no file is known not to exist. */
    boolean isComplete(ConfigSubscription subscription) {
        boolean damaged = subscription.getEntriesList().stream()
                .map(key -> file(ConfigName.of(key)))
                .anyMatch(file -> Files.exists(file) && readable(file) == null);
        if (damaged
                || names().stream().anyMatch(name -> CacheMarkers.follows(subscription, name) && isWithheld(name))) {
            return false;
        }
        if (markers.exist()) {
            return markers.cover(subscription);
        }
        // Earlier releases wrote no markers.
        return names().stream().anyMatch(name -> CacheMarkers.follows(subscription, name));
    }

    /**
     * Replaces the cached version of an entry, unless it is unchanged. A failure is reported to the listener, and does
     * not close the subscription.
     */
    void write(ConfigVersion version) {
        ConfigVersion present = readable(file(version.name()));
        boolean withhold = version.secret() && !withSecrets;
        if (withhold
                ? isWithheld(version.name())
                : present != null && present.toProto().equals(version.toProto())) {
            return;
        }
        if (present != null && differsOnlyInCase(present.name(), version.name())) {
            throw new UncheckedIOException(
                    "cannot cache " + version.name() + " in " + directory,
                    new IOException(
                            "its file is that of " + present.name() + " (expected: a case-sensitive file system)"));
        }
        try {
            replace(file(version.name()), withhold ? WITHHELD : encode(version), present != null);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot cache " + version.name() + " in " + directory, e);
        }
    }

    /**
     * Writes a file and its directory, which another instance may remove while it is empty. A new file is not synced: a power failure loses
     * no earlier version, and there may be thousands of files.
     */
    private static void replace(Path file, byte[] content, boolean exists) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.createDirectories(file.getParent());
                if (exists) {
                    AtomicFiles.replace(file, content, AtomicFiles.Option.PRIVATE, AtomicFiles.Option.SYNC);
                } else {
                    AtomicFiles.replace(file, content, AtomicFiles.Option.PRIVATE);
                }
                return;
            } catch (NoSuchFileException | FileAlreadyExistsException e) {
                if (attempt == CREATE_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static byte[] encode(ConfigVersion version) {
        byte[] entry = version.toProto().toByteArray();
        ByteBuffer file = ByteBuffer.allocate(MAGIC.length + HASH_BYTES + entry.length);
        return file.put(MAGIC).put(sha256(entry)).put(entry).array();
    }

    private boolean isWithheld(ConfigName name) {
        try {
            return Files.size(file(name)) == WITHHELD.length && Arrays.equals(Files.readAllBytes(file(name)), WITHHELD);
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether two entries share a file on a case-insensitive file system, as on macOS and Windows. */
    private static boolean differsOnlyInCase(ConfigName one, ConfigName other) {
        return !one.equals(other) && one.toString().equalsIgnoreCase(other.toString());
    }

    void remove(ConfigName name) {
        ConfigVersion present = readable(file(name));
        if (present != null && differsOnlyInCase(present.name(), name)) {
            return;
        }
        try {
            Files.deleteIfExists(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + name + " from " + directory, e);
        }
        removeIfEmpty(directory.resolve(name.group()));
    }

    private static void removeIfEmpty(Path group) {
        try {
            if (Files.isDirectory(group, LinkOption.NOFOLLOW_LINKS)) {
                Files.delete(group);
            }
        } catch (IOException e) {
            // The group has other files.
        }
    }

    /** Removes the temporary files of writes that never finished. */
    void removeAbandonedFiles() {
        listed(directory).forEach(group -> AbandonedFiles.delete(group, PART));
    }

    /** Returns all intact versions, marked as stale. */
    List<ConfigVersion> read() {
        List<ConfigVersion> versions = new ArrayList<>();
        for (Path file : files()) {
            ConfigVersion version = readable(file);
            if (version != null) {
                versions.add(version);
            }
        }
        return versions;
    }

    /** The cache files, sorted. Another instance may write and remove files concurrently. */
    private List<Path> files() {
        List<Path> files = new ArrayList<>();
        for (Path group : listed(directory)) {
            for (Path file : listed(group)) {
                String name = file.getFileName().toString();
                if (name.endsWith(SUFFIX) && name.length() > SUFFIX.length()) {
                    files.add(file);
                }
            }
        }
        files.sort(null);
        return files;
    }

    private static List<Path> listed(Path parent) {
        List<Path> children = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(parent)) {
            stream.forEach(children::add);
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + parent, e);
        } catch (DirectoryIteratorException e) {
            throw new UncheckedIOException("cannot read " + parent, e.getCause());
        }
        return Collections.unmodifiableList(children);
    }

    /** Removes a file if it is a valid cache file. Other files in the directory are left alone. */
    void sweep(ConfigName name) {
        if (readable(file(name)) != null || isWithheld(name)) {
            remove(name);
        }
    }

    /** The entries that have a file, whether or not it is intact. */
    List<ConfigName> names() {
        return files().stream()
                .map(file -> {
                    String name = file.getFileName().toString();
                    return ConfigName.of(directory.relativize(file).getName(0) + "/"
                            + name.substring(0, name.length() - SUFFIX.length()));
                })
                .toList();
    }

    /**
     * Returns null for a corrupt or unreadable file, such as a directory, so that the other files can still be used.
     */
    private static @Nullable ConfigVersion readable(Path file) {
        try {
            return read(file);
        } catch (IOException e) {
            return null;
        }
    }

    private static @Nullable ConfigVersion read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int start = MAGIC.length + HASH_BYTES;
        if (bytes.length < start || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return null;
        }
        byte[] entry = Arrays.copyOfRange(bytes, start, bytes.length);
        if (!Arrays.equals(Arrays.copyOfRange(bytes, MAGIC.length, start), sha256(entry))) {
            return null;
        }
        try {
            return new ConfigVersion(ConfigEntry.parseFrom(entry), true);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private Path file(ConfigName name) {
        return directory.resolve(name.group()).resolve(name.name() + SUFFIX);
    }

    private static byte[] sha256(byte[] bytes) {
        return Sha256.newDigest().digest(bytes);
    }
}
