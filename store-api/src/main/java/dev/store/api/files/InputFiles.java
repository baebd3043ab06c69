package dev.store.api.files;

import dev.store.api.Internal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Reads small files that a user names. Such a file may be a pipe, which has no size and can be read only once. */
@Internal
public final class InputFiles {
    private static final int BUFFER_BYTES = 8192;

    private InputFiles() {}

    /**
     * Reads a whole file or pipe.
     *
     * @throws IllegalArgumentException if it has more than {@code maxBytes}
     */
    public static byte[] read(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString(), maxBytes);
        }
    }

    /**
     * Reads a stream to its end.
     *
     * @param source the name of the stream in error messages
     * @throws IllegalArgumentException if it has more than {@code maxBytes}
     */
    public static byte[] read(InputStream in, String source, int maxBytes) throws IOException {
        // For files, the JDK's readNBytes and readAllBytes ask for the position, which fails on a pipe.
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            if (count > maxBytes - all.size()) {
                throw new IllegalArgumentException(
                        source + ": more than " + maxBytes + " bytes (expected: at most that)");
            }
            all.write(buffer, 0, count);
        }
        return all.toByteArray();
    }

    /** Returns whether the path leads to a pipe or a device. Opening it a second time may block forever. */
    public static boolean isPipe(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).isOther();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the path names a descriptor of this process, as {@code /dev/stdin} and a shell's {@code <(...)} do. */
    public static boolean isDescriptor(Path file) {
        return file.startsWith("/dev/fd")
                || file.startsWith("/proc/self/fd")
                || file.startsWith("/dev/stdin")
                || file.startsWith("/dev/stdout");
    }
}
