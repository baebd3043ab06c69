package dev.store.e2e.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A random state of a configuration repository. Each entry has the commit's number, in its own text or through a placeholder, so a mix of
 * two commits equals no commit.
 *
 * @param entries the text of each entry, by GROUP/NAME
 */
record MarkedCommit(int number, Map<String, String> entries) {
    /** Every commit changes this entry. */
    static final String APP = "pay/app.yaml";

    /** No commit changes this entry; only its placeholders change their values. */
    static final String SITE = "web/site.yaml";

    static final String SECRET = "vault/db.yaml";
    static final String PASSWORD = "marked-secret";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:]+):(\\w+)}");

    /** More than the 256 changes of one transaction. */
    private static final int MANY_ENTRIES = 270;

    /** Draws a commit, which may rename the shared entry, and add or delete others. */
    static MarkedCommit draw(int number, boolean large, Random random) {
        String mark = "commit: \"" + number + "\"\n";
        String shared = "shared/db" + random.nextInt(2) + ".yaml";
        Map<String, String> entries = new TreeMap<>();
        entries.put(shared, mark + "url: \"host-" + number + "\"\n");
        entries.put(SECRET, mark + "password: \"" + PASSWORD + "-" + number + "\"\n");
        entries.put(APP, mark + "url: \"${" + shared + ":url}\"\npassword: \"${" + SECRET + ":password}\"\n");
        entries.put(SITE, "commit: \"${" + APP + ":commit}\"\nbackend: \"${" + APP + ":url}\"\n");
        for (int i = 0; i < (large ? MANY_ENTRIES : 3); i++) {
            if (large || random.nextBoolean()) {
                entries.put("pay/part" + i + ".yaml", mark);
            }
        }
        return new MarkedCommit(number, entries);
    }

    /** The result of promoting this commit over another one, whose secret stays. */
    MarkedCommit withSecretOf(MarkedCommit other) {
        Map<String, String> all = new TreeMap<>(entries);
        all.put(SECRET, other.entries.get(SECRET));
        return new MarkedCommit(number, all);
    }

    /** The entries with their placeholders replaced. */
    Map<String, String> resolved() {
        Map<String, String> all = new TreeMap<>(entries);
        all.replaceAll((_, text) -> resolve(text));
        return all;
    }

    private String resolve(String text) {
        return PLACEHOLDER.matcher(text).replaceAll(placeholder -> {
            Matcher value =
                    Pattern.compile(placeholder.group(2) + ": \"(.*)\"").matcher(entries.get(placeholder.group(1)));
            return value.results()
                    .map(found -> resolve(found.group(1)))
                    .findFirst()
                    .orElseThrow();
        });
    }

    /** Writes the files into a new directory within {@code parent}, and returns that directory. */
    Path checkOut(Path parent) throws IOException {
        Path root = Files.createTempDirectory(parent, "commit");
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            Files.createDirectories(root.resolve(entry.getKey()).getParent());
            Files.writeString(root.resolve(entry.getKey()), entry.getValue());
        }
        return root;
    }
}
