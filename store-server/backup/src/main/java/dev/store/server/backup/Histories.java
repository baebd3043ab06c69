package dev.store.server.backup;

import dev.store.raft.FoundingId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of histories, which are their directories in a target: {@code CLUSTER/FOUNDING-ID}. A cluster that cannot prove that it
 * continues its history begins a branch, {@code CLUSTER/FOUNDING-ID.2}.
 */
final class Histories {

    private static final int MAX_DIRECTORIES = 1_000;
    private static final Pattern BRANCH = Pattern.compile("\\.([1-9]\\d{0,8})$");

    private Histories() {}

    /** The name without the number of a branch. */
    static String trunk(String history) {
        return BRANCH.matcher(history).replaceFirst("");
    }

    /** 1 for a history that is not a branch. */
    static int branch(String history) {
        Matcher number = BRANCH.matcher(history);
        return number.find() ? Integer.parseInt(number.group(1)) : 1;
    }

    static String cluster(String history) {
        return history.split("/", 2)[0];
    }

    static FoundingId founding(String history) {
        return FoundingId.parse(trunk(history).substring(history.indexOf('/') + 1));
    }

    static List<String> clusters(Target target) throws IOException {
        return directories(target, "");
    }

    static List<String> of(Target target, String cluster) throws IOException {
        return directories(target, cluster + "/").stream()
                .map(name -> cluster + "/" + name)
                .filter(history -> founding(history).isFinal())
                .toList();
    }

    private static List<String> directories(Target target, String parent) throws IOException {
        List<String> names = new ArrayList<>();
        target.list(parent, (name, bytes) -> {
            if (name.matches("[\\w.-]+/")) {
                names.add(name.substring(0, name.length() - 1));
            }
            if (names.size() > MAX_DIRECTORIES) {
                throw new IllegalArgumentException("backup.target: has more than " + MAX_DIRECTORIES
                        + " directories (expected: a place only for backups)");
            }
        });
        names.sort(null);
        return names;
    }
}
