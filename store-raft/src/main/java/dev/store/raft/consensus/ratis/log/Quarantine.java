package dev.store.raft.consensus.ratis.log;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the bytes that a repair removes from the log in files next to it, so that an operator can inspect them. Old
 * files are deleted, because each power loss may leave one.
 */
public final class Quarantine {
    /** The number of files that are kept. */
    static final int KEPT = 10;

    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
    /** The prefix for the truncated end of a segment. */
    private static final String CUT = "cut-";
    /** The prefix for a whole segment that a snapshot covers. */
    private static final String COVERED = "covered-";

    private Quarantine() {}

    /** The quarantine file for the end of a segment, from the given offset. */
    static Path cut(Path file, int from) {
        return file.resolveSibling(CUT + file.getFileName() + "-" + from);
    }

    /** The quarantine file for a whole segment that ends at the given log index. */
    static Path covered(Path file, long lastIndex) {
        return file.resolveSibling(COVERED + file.getFileName() + "-" + lastIndex);
    }

    /** Deletes all but the newest {@value #KEPT} quarantine files. */
    public static void deleteOld(Path logDirectory) throws IOException {
        List<Path> newestFirst = Directories.list(logDirectory).stream()
                .filter(Quarantine::isQuarantined)
                .sorted(Comparator.comparingLong((Path file) -> file.toFile().lastModified())
                        .reversed())
                .toList();
        for (Path old : newestFirst.subList(Math.min(KEPT, newestFirst.size()), newestFirst.size())) {
            Files.delete(old);
            LOG.info("{}: deleted, because only the {} newest quarantined files are kept", old, KEPT);
        }
    }

    private static boolean isQuarantined(Path file) {
        String name = file.getFileName().toString();
        return name.startsWith(CUT) || name.startsWith(COVERED);
    }
}
