package dev.store.jepsen.run;

import java.nio.file.Path;
import java.util.List;

/**
 * Deliberate defects in the nodes, used to test that a run detects them.
 *
 * @param classes class directories that precede the distribution on the class path
 * @param lyingSyncs whether syncs report success without doing anything, once the cluster has started
 */
public record SeededDefects(List<Path> classes, boolean lyingSyncs) {
    /** The unmodified product. */
    public static final SeededDefects NONE = new SeededDefects(List.of(), false);

    public SeededDefects {
        classes = List.copyOf(classes);
    }
}
