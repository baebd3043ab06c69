package dev.store.server.configuration.content.secret;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.files.FileAccess;
import dev.store.api.files.MasterKeyFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The keys in this member's {@code secrets.key-file}. They stay in use while the file cannot be read. Thread-safe. */
final class MasterKeys {
    private final Optional<Path> file;
    private volatile List<AesKey> keys = List.of();
    private volatile @Nullable String failure;

    @GuardedBy("this")
    private byte @Nullable [] content;

    MasterKeys(Optional<Path> file) {
        this.file = file;
        reload();
    }

    /** Reads the file again, which blocks. */
    synchronized void reload() {
        if (file.isEmpty()) {
            return;
        }
        try {
            byte[] read = MasterKeyFile.read(file.get());
            if (!Arrays.equals(read, content)) {
                keys = MasterKeyFile.parse(read).stream().map(AesKey::new).toList();
                content = read;
            }
            failure = null;
        } catch (NoSuchFileException e) {
            failure = "secrets.key-file " + file.get().toAbsolutePath().normalize()
                    + " does not exist; copy the cluster's master key file there";
        } catch (IOException e) {
            failure = "secrets.key-file " + file.get() + " cannot be used: "
                    + (e instanceof FileSystemException ? FileAccess.readFailure(e) : e.getMessage());
        }
    }

    /** The keys in the order of the file. The list stays the same object until the file changes. */
    List<AesKey> keys() {
        return keys;
    }

    /** Why the last attempt to read the file failed. */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Why none of the keys fits, and what to do. */
    String whyNoKey() {
        if (file.isEmpty()) {
            return "secrets.key-file is not set; set it to the cluster's master key file";
        }
        return failure()
                .orElse("secrets.key-file " + file.get() + " has other master keys than those that encrypted the"
                        + " secrets; copy the right file there");
    }
}
