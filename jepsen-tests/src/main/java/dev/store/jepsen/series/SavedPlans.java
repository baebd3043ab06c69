package dev.store.jepsen.series;

import dev.store.jepsen.report.JsonFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Loads saved plans for {@code --resume}, and checks the command line against them. */
public final class SavedPlans {
    private SavedPlans() {}

    static <T> T read(Path file, Class<T> type) {
        if (!Files.exists(file)) {
            throw new IllegalArgumentException(
                    "--resume: no " + file + " (expected: the output directory of an interrupted matrix or campaign)");
        }
        return JsonFile.read(file, type);
    }

    /**
     * Rejects an option that differs from the saved plan, because the remaining runs would not match the earlier ones.
     */
    public static void requireSame(String option, @Nullable Object given, Object planned) {
        if (given != null && !given.equals(planned)) {
            throw new IllegalArgumentException(
                    option + ": " + given + " (expected: none, or " + planned + " as in the saved plan)");
        }
    }
}
