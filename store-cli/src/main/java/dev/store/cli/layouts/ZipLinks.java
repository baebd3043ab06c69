package dev.store.cli.layouts;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Finds the symbolic links of a zip archive. The JDK shows them as files that contain the path of their target. */
final class ZipLinks {
    /** Enough for the central directory, at the end of an archive with the most files. */
    private static final int TAIL_BYTES = 64 << 20;

    // The layout of a record of the central directory.
    private static final int SIGNATURE = 0x02014b50;
    private static final int SYSTEM = 5;
    private static final int NAME_LENGTH = 28;
    private static final int UNIX_MODE = 40;
    private static final int NAME = 46;

    private static final int UNIX = 3;
    private static final int FILE_TYPE = 0xf000;
    private static final int LINK = 0xa000;

    private ZipLinks() {}

    static Set<String> names(Path archive) throws IOException {
        ByteBuffer tail;
        try (FileChannel file = FileChannel.open(archive)) {
            long length = Math.min(file.size(), TAIL_BYTES);
            tail = file.map(FileChannel.MapMode.READ_ONLY, file.size() - length, length)
                    .order(ByteOrder.LITTLE_ENDIAN);
        }
        Set<String> names = new HashSet<>();
        for (int at = 0; at + NAME < tail.limit(); at++) {
            if (tail.getInt(at) == SIGNATURE
                    && tail.get(at + SYSTEM) == UNIX
                    && (tail.getShort(at + UNIX_MODE) & FILE_TYPE) == LINK) {
                byte[] name = new byte
                        [Math.min(Short.toUnsignedInt(tail.getShort(at + NAME_LENGTH)), tail.limit() - at - NAME)];
                tail.get(at + NAME, name);
                names.add(new String(name, StandardCharsets.UTF_8));
                at += NAME + name.length - 1;
            }
        }
        return names;
    }
}
