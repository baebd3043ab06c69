package dev.store.raft.consensus.log;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A full file of the Raft log. Ratis names it after the indexes of its first and last entry. */
record ClosedSegment(Path file, long first, long last) {
    private static final Pattern NAME = Pattern.compile("log_(\\d+)-(\\d+)");

    /** Empty for the open segment, and for a file that is not a segment. */
    static Optional<ClosedSegment> of(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches()
                ? Optional.of(new ClosedSegment(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                : Optional.empty();
    }

    long bytes() {
        return file.toFile().length();
    }
}
