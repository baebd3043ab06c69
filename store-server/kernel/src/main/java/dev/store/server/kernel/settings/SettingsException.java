package dev.store.server.kernel.settings;

import java.util.List;

/** Thrown for invalid settings. It holds every error that was found, not only the first. */
public final class SettingsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<String> problems;

    public SettingsException(List<String> problems) {
        super(String.join("\n", problems));
        this.problems = List.copyOf(problems);
    }

    /** One message for each error. */
    public List<String> problems() {
        return problems;
    }
}
