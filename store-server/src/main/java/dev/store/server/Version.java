package dev.store.server;

import dev.store.api.files.BuildProperties;

/** The version of the server and the commit that it was built from. */
final class Version {
    private Version() {}

    static String current() {
        return BuildProperties.get(Version.class, "version");
    }

    /** The abbreviated git commit, or "unknown" for a build without a repository. */
    static String commit() {
        return BuildProperties.get(Version.class, "commit");
    }
}
