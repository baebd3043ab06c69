package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A backward-compatibility fixture with the records of feature level 11: a deleted entry, a purged one and a deleted namespace. */
final class CleanupRecords {
    private CleanupRecords() {}

    private static Path file(Release release) {
        return release.directory().resolve("cleanup.txt");
    }

    static void record(Release release, InProcessCommand store) throws IOException {
        // Without a retention of its own, the deleted entry would expire while the fixture ages.
        store.succeed("config retention app --versions 100 -n cleanup");
        for (String entry : new String[] {"app/deleted", "app/purged"}) {
            store.succeed("config publish " + entry + " first -n cleanup");
            store.succeed("config delete " + entry + " -n cleanup");
        }
        store.succeed("config publish app/flags first -n preview");
        Files.writeString(
                file(release),
                store.succeed("config purge app/purged --yes -n cleanup")
                        + store.succeed("namespace delete preview --yes"));
    }

    /** Checks the records, if the release has them. */
    static void check(Release release, InProcessCommand store) {
        if (!Files.exists(file(release))) {
            return;
        }
        assertThat(store.succeed("config get app/deleted --version 1 -n cleanup"))
                .contains("first");
        for (String entry : new String[] {"app/purged -n cleanup", "app/flags -n preview"}) {
            store.succeed("config publish " + entry + " again");
            assertThat(store.succeed("config get " + entry)).contains("again");
            assertThat(store.run("config get " + entry + " --version 1").exitCode())
                    .as("version 1 of %s is not used again", entry)
                    .isNotZero();
        }
    }

    /**
     * Returns a recorded output with the revision that a command prints now. A release without these records has left one deleted entry
     * unarchived. If the node leads before its first sweep of the retention, that sweep archives it, in one write.
     */
    static JsonElement afterArchiving(Release release, JsonElement recorded, JsonElement now) {
        JsonElement shifted = recorded.deepCopy();
        if (!Files.exists(file(release)) && shifted instanceof JsonObject before && now instanceof JsonObject after) {
            JsonElement last = release.recordedOutputs("reads.txt")
                    .getFirst()
                    .output()
                    .getAsJsonObject()
                    .get("revision");
            JsonElement next = new JsonPrimitive(last.getAsLong() + 1);
            for (String field : List.of("revision", "header_revision")) {
                if (last.equals(before.get(field)) && next.equals(after.get(field))) {
                    before.add(field, next);
                }
            }
        }
        return shifted;
    }
}
