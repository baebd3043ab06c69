package dev.store.cli.layouts;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The patterns with the attribute {@code export-ignore}, whose files are in a commit but not in its archive. */
public final class ExportRules {
    static final String FILE = ".gitattributes";

    /** The patterns in the form of ignore files, by path. */
    private final Map<String, ByteString> rules;

    ExportRules(Map<String, ByteString> rules) {
        this.rules = rules;
    }

    /** Adds the ignore file that stands for a file of attributes. */
    static void add(String path, ByteString attributes, Map<String, ByteString> rules) {
        String patterns = attributes
                .toStringUtf8()
                .lines()
                .map(String::strip)
                .filter(line ->
                        !line.startsWith("#") && List.of(line.split("\\s+", -1)).contains("export-ignore"))
                .map(line -> line.startsWith("\"") ? line.split("\"", -1)[1] : line.split("\\s", -1)[0])
                .collect(Collectors.joining("\n"));
        if (!patterns.isEmpty()) {
            rules.put(
                    path.substring(0, path.length() - FILE.length()) + IgnoreFiles.NAME,
                    ByteString.copyFromUtf8(patterns));
        }
    }

    /** Returns the first of some paths that an archive leaves out. */
    public Optional<String> firstOmitted(Collection<String> paths) {
        try {
            return IgnoreFiles.inArchive(rules, paths).stream().min(Comparator.naturalOrder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
