package dev.store.raft.consensus.ratis.log;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A full file of the Raft log. Ratis names it after the indexes of its first and last entry. */
record ClosedSegment(Path file, long first, long last) {
    private static final Pattern NAME = Pattern.compile("log_(\\d+)-(\\d+)");

    /** Empty for the open segment, and for a file that is not a segment. */
    static Optional<ClosedSegment> of(Path file) {
        return of(file, "");
    }

    private static Optional<ClosedSegment> of(Path file, String prefix) {
        String fileName = file.getFileName().toString();
        Matcher name = NAME.matcher(fileName);
        return fileName.startsWith(prefix)
                        && name.region(prefix.length(), fileName.length()).matches()
                ? Optional.of(new ClosedSegment(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                : Optional.empty();
    }

    /** The segments in a directory that have this prefix before Ratis' name. */
    static List<ClosedSegment> newestFirst(Path directory, String prefix) throws IOException {
        return Directories.list(directory).stream()
                .flatMap(file -> of(file, prefix).stream())
                .sorted(Comparator.comparingLong(ClosedSegment::first).reversed())
                .toList();
    }

    long bytes() {
        return file.toFile().length();
    }
}
