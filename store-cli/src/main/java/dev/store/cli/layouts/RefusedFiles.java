package dev.store.cli.layouts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Collects the files of a source that cannot be read, so that one error names all of them. */
public final class RefusedFiles {
    /** The error about one file. The other files can still be read. */
    static final class Refusal extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        Refusal(String message) {
            super(message);
        }
    }

    /** The reading of one file. */
    public interface Step {
        void run() throws IOException;
    }

    private final List<String> messages = new ArrayList<>();

    /** Runs a step, and records an error of {@link FileTree#invalid} instead of throwing it. */
    public void attempt(Step step) throws IOException {
        try {
            step.run();
        } catch (Refusal e) {
            messages.add(String.valueOf(e.getMessage()));
        }
    }

    /** Records a refused file. */
    public void add(String path, String problem) {
        messages.add(String.valueOf(FileTree.invalid(path, problem).getMessage()));
    }

    /** Fails with one line for each refused file, if there is any. */
    public void requireNone() {
        if (!messages.isEmpty()) {
            String heading = messages.size() == 1 ? "" : messages.size() + " files are refused:\n  ";
            throw new IllegalArgumentException(heading + String.join("\n  ", messages));
        }
    }
}
