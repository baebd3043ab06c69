package dev.store.server.settings;

/**
 * Settings of the server log.
 *
 * @param level error, warn, info, debug or trace
 */
public record LogSettings(String level) {
    static final Section SECTION = new Section("log");
    private static final Setting<String> LEVEL = SECTION.setting(
            "level",
            Kind.oneOf("error", "warn", "info", "debug", "trace"),
            "info",
            "Lowest level that is logged. debug adds the messages of the Raft and network libraries, and"
                    + " trace adds their debug output.");

    LogSettings(Values values) {
        this(values.get(LEVEL));
    }
}
