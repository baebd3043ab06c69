package dev.store.cli.command;

import com.google.protobuf.Parser;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads a file of length-delimited messages that the server's {@code NamespaceExport} has written. */
public final class ExportedMessages {

    /** The most that a plan reads into memory from either side. */
    private static final long MAX_BYTES = 256L << 20;

    private ExportedMessages() {}

    public static <T> List<T> read(Path file, Parser<T> parser) throws IOException {
        requireFits("the " + file.getFileName() + " in the backup", Files.size(file));
        List<T> messages = new ArrayList<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            for (T message; (message = parser.parseDelimitedFrom(in)) != null; ) {
                messages.add(message);
            }
        }
        return messages;
    }

    public static void requireFits(String data, long bytes) {
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException(data + " are too large (expected: at most " + MAX_BYTES
                    + " bytes; select fewer with --group, --service or --znode)");
        }
    }
}
