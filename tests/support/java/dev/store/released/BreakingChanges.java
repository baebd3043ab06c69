package dev.store.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The breaking changes that the changelog lists since the current release. Each is a row of a table under "Breaking changes". The first
 * cell has the changed names in backticks, and the second has the upgrade step. A row without a step permits nothing.
 */
public final class BreakingChanges {
    /** The release that the compatibility checks have recorded. Only the sections above its heading count. */
    public static final String CURRENT_RELEASE = "0.4.0";

    private static final Pattern RELEASE_HEADING = Pattern.compile("## " + Pattern.quote(CURRENT_RELEASE) + "(,.*)?");
    private static final Pattern CELL_BORDER = Pattern.compile("(?<!\\\\)\\|");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    private final List<Set<String>> rows;

    private BreakingChanges(List<Set<String>> rows) {
        this.rows = rows;
    }

    /** Reads the changelog of the checkout that contains the working directory. */
    public static BreakingChanges read() {
        Path file = checkout().resolve("CHANGELOG.md");
        try {
            return parse(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** The root of the checkout that contains the working directory. */
    public static Path checkout() {
        Path start = Path.of("").toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.exists(directory.resolve("CHANGELOG.md"))) {
                return directory;
            }
        }
        throw new IllegalStateException("no CHANGELOG.md above " + start);
    }

    public static BreakingChanges parse(String changelog) {
        List<Set<String>> rows = new ArrayList<>();
        boolean breaking = false;
        for (String line : changelog.lines().map(String::strip).toList()) {
            if (RELEASE_HEADING.matcher(line).matches()) {
                return new BreakingChanges(rows);
            } else if (line.startsWith("#")) {
                breaking = line.equals("### Breaking changes");
            } else if (breaking && line.startsWith("|")) {
                String[] cells = CELL_BORDER.split(line, -1);
                if (cells.length > 2 && !cells[2].isBlank()) {
                    rows.add(names(cells[1]));
                }
            }
        }
        throw new IllegalArgumentException("the changelog has no heading of the release " + CURRENT_RELEASE);
    }

    /** A method may be written with its parameters, which are ignored. */
    private static Set<String> names(String cell) {
        return CODE.matcher(cell)
                .results()
                .map(code -> code.group(1).replaceFirst("\\(.*\\)$", ""))
                .collect(Collectors.toSet());
    }

    /** Whether one row has all of these names, each exactly as given. */
    public boolean lists(String... names) {
        return rows.stream().anyMatch(row -> row.containsAll(List.of(names)));
    }
}
