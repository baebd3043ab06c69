package dev.store.server.mesh.xds.resource;

import dev.store.server.mesh.xds.v3.Node;

/**
 * The properties of an Envoy on which its resources depend.
 *
 * @param release the minor version, such as 40 for 1.40.2; 0 if it is unknown
 */
public record EnvoyTraits(int release, boolean isGateway) {
    static final EnvoyTraits UNKNOWN = new EnvoyTraits(0, false);

    /** Older releases ignore rate limits by header and by address. */
    static final int OLDEST_RELEASE = 34;

    private static final int TESTED_RELEASE = 40;

    /** Reads the properties from the node that a proxy sent. */
    public static EnvoyTraits of(Node node) {
        return new EnvoyTraits(
                node.getUserAgentBuildVersion().getVersion().getMinorNumber(),
                !NodeInfo.metadataString(node, NodeInfo.GATEWAY).isEmpty());
    }

    /** Whether the proxy knows the replacements of deprecated fields, and {@code claim_path}. */
    public boolean isRecent() {
        return release >= TESTED_RELEASE;
    }

    boolean isTooOld() {
        return release > 0 && release < OLDEST_RELEASE;
    }
}
