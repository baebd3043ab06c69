package dev.store.cli.configuration;

/**
 * A group of configuration entries, or one entry.
 *
 * @param group the group
 * @param name the name of the entry; empty for the group
 */
record ConfigTarget(String group, String name) {
    /** Parses GROUP or GROUP/NAME. The server validates the names. */
    static ConfigTarget of(String text) {
        int slash = text.indexOf('/');
        return slash < 0
                ? new ConfigTarget(text, "")
                : new ConfigTarget(text.substring(0, slash), text.substring(slash + 1));
    }

    @Override
    public String toString() {
        return name.isEmpty() ? group : group + "/" + name;
    }
}
