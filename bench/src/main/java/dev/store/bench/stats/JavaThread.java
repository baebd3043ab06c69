package dev.store.bench.stats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A thread as a JVM's thread dump shows it. The kernel keeps only the first 15 characters of the name. */
record JavaThread(String name, long allocatedBytes) {
    private static final Pattern HEADER = Pattern.compile(
            "^\"(.*)\" .*?(?:allocated=(\\d+)([BKMG]) .*)?nid=(0x\\p{XDigit}+|\\d+) ", Pattern.MULTILINE);

    /** Returns the threads of a process by their kernel id; none if the process is not a JVM. */
    static Map<Long, JavaThread> of(long pid) {
        try {
            Path program = Files.readSymbolicLink(Path.of("/proc", Long.toString(pid), "exe"));
            return program.endsWith("java") ? parse(Jcmd.run(pid, "Thread.print -e")) : Map.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot find the program of process " + pid, e);
        }
    }

    static Map<Long, JavaThread> parse(String dump) {
        Map<Long, JavaThread> threads = new HashMap<>();
        for (Matcher header = HEADER.matcher(dump); header.find(); ) {
            long allocated = header.group(2) == null
                    ? 0
                    : Long.parseLong(header.group(2)) << (10 * "BKMG".indexOf(header.group(3)));
            threads.put(Long.decode(header.group(4)), new JavaThread(header.group(1), allocated));
        }
        return threads;
    }

    /** Returns the name without member ids and numbers, so that threads with the same job have the same group. */
    String group() {
        return name.replaceAll("^n\\d+(@group-\\w+)?(->n\\d+)?-|-n\\d+", "").replaceAll("[-#]?\\d+(?=-|$)", "");
    }
}
