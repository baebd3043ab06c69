package dev.store.jepsen.seededbugs;

/**
 * A text replacement in a source file.
 *
 * @param file the path within the checkout
 * @param before the text to replace, which must occur exactly once
 * @param after the replacement
 */
record Edit(String file, String before, String after) {
    static Edit api(String type, String before, String after) {
        return of("store-api", "api/" + type, before, after);
    }

    static Edit raft(String type, String before, String after) {
        return of("store-raft", "raft/" + type, before, after);
    }

    /** An edit of a class of the server, whose first package is the name of its module. */
    static Edit server(String type, String before, String after) {
        String module = type.substring(0, type.indexOf('/'));
        return of(
                "store-server/" + (module.equals("zookeeper") ? "adapters/" : "") + module,
                "server/" + type,
                before,
                after);
    }

    private static Edit of(String module, String type, String before, String after) {
        return new Edit(module + "/src/main/java/dev/store/" + type + ".java", before, after);
    }
}
