package dev.store.server.kernel.tracing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the HTTP headers for the trace collector, such as a token. The file is read each time spans are exported, so
 * it can be replaced while the node runs.
 */
final class CollectorHeaders implements Supplier<Map<String, String>> {
    private static final Logger LOG = LoggerFactory.getLogger(CollectorHeaders.class);
    private static final int MOST_BYTES = 64 * 1024;

    /** A header line. Headers that the HTTP client sets itself are not accepted. */
    private static final Pattern LINE = Pattern.compile(
            "(?i)(?!(?:host|connection|content-length|content-type|expect|upgrade)\\s*:)([!#$%&'*+.^_`|~0-9a-z-]+)\\s*:"
                    + "\\s*([\\x20-\\x7e]+)");

    private final Path file;
    private String told = "";

    CollectorHeaders(Path file) {
        this.file = file;
    }

    @Override
    public synchronized Map<String, String> get() {
        Map<String, String> headers = new LinkedHashMap<>();
        String problem = "";
        try {
            if (Files.size(file) > MOST_BYTES) {
                throw new IOException(Files.size(file) + " bytes (expected: at most " + MOST_BYTES + ")");
            }
            int number = 0;
            for (String line : Files.readAllLines(file)) {
                number++;
                Matcher header = LINE.matcher(line.strip());
                if (header.matches()) {
                    headers.put(header.group(1), header.group(2));
                } else if (!line.isBlank()) {
                    // Do not quote the line, which may contain a secret.
                    problem = "line " + number + " (expected: NAME: VALUE)";
                }
            }
        } catch (IOException e) {
            problem = e.toString();
        }
        if (!problem.equals(told) && !problem.isEmpty()) {
            LOG.warn("cannot use the headers for the trace collector: tracing.headers={} {}", file, problem);
        }
        told = problem;
        return headers;
    }
}
