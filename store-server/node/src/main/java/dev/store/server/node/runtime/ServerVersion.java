package dev.store.server.node.runtime;

import dev.store.api.files.BuildProperties;

/** The version of the server and the commit that it was built from. */
public final class ServerVersion {
    private ServerVersion() {}

    public static String current() {
        return BuildProperties.get(ServerVersion.class, "version");
    }

    /** The abbreviated git commit, or "unknown" for a build without a repository. */
    public static String commit() {
        return BuildProperties.get(ServerVersion.class, "commit");
    }
}
