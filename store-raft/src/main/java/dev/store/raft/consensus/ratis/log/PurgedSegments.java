package dev.store.raft.consensus.ratis.log;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps segments that Ratis purges, so that the continuous backup can catch up after an outage of its target. They are hard links
 * under names that Ratis ignores, so they take no heap, and a start does not read them. A snapshot covers them, so they hold only
 * committed entries.
 *
 * @param bytesKept the maximum size of these files; 0 if there is no backup
 */
record PurgedSegments(Path logDirectory, long bytesKept) {
    static final String PREFIX = "purged-";

    private static final Logger LOG = LoggerFactory.getLogger(PurgedSegments.class);

    /** Links the segments that end at or before an index, and deletes the oldest links beyond the limit. */
    void keep(long purgeIndex) throws IOException {
        for (ClosedSegment segment : ClosedSegment.newestFirst(logDirectory, "")) {
            Path link = logDirectory.resolve(PREFIX + segment.file().getFileName());
            if (bytesKept > 0 && segment.last() <= purgeIndex && !Files.exists(link)) {
                link(link, segment.file());
            }
        }
        long bytes = 0;
        for (ClosedSegment segment : ClosedSegment.newestFirst(logDirectory, PREFIX)) {
            bytes += segment.bytes();
            if (bytes > bytesKept) {
                Files.deleteIfExists(segment.file());
            }
        }
    }

    /** A failure costs the backup at most a gap, which it reports. It must not stop the member. */
    private static void link(Path link, Path segment) {
        try {
            try {
                Files.createLink(link, segment);
            } catch (UnsupportedOperationException | FileSystemException e) {
                Files.copy(segment, link);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("{}: an earlier purge has just deleted it", segment, e);
        } catch (IOException e) {
            LOG.warn("{}: cannot be kept for the backup: {}", segment, e.toString());
        }
    }
}
