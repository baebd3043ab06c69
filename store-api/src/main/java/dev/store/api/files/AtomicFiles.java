package dev.store.api.files;

import dev.store.api.Internal;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Replaces a file by renaming a temporary one, so that a reader never sees a part of it. */
@Internal
public final class AtomicFiles {
    private static final AtomicLong WRITES = new AtomicLong();

    /** How a file is written. */
    public enum Option {
        /** Only the owner can read it; see {@link PrivateFiles}. */
        PRIVATE,
        /** It is on the disk before it replaces the old content. */
        SYNC
    }

    private AtomicFiles() {}

    /** Writes through {@code NAME.PID-NUMBER.part}, so that processes and threads that share a directory do not mix their writes. */
    public static void replace(Path file, byte[] content, Option... options) throws IOException {
        String part =
                file.getFileName() + "." + ProcessHandle.current().pid() + "-" + WRITES.incrementAndGet() + ".part";
        replace(file, file.resolveSibling(part), content, options);
    }

    /** Writes through the given temporary file, which a later write reuses if this process dies. */
    public static void replace(Path file, Path part, byte[] content, Option... options) throws IOException {
        try {
            try (FileChannel channel = List.of(options).contains(Option.PRIVATE)
                    ? PrivateFiles.create(part)
                    : FileChannel.open(
                            part,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.TRUNCATE_EXISTING)) {
                Channels.newOutputStream(channel).write(content);
                if (List.of(options).contains(Option.SYNC)) {
                    channel.force(true);
                }
            }
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            Files.deleteIfExists(part);
            throw e;
        }
    }
}
