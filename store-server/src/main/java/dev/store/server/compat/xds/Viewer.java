package dev.store.server.compat.xds;

import com.google.protobuf.Value;
import dev.store.api.Limits;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.XdsClient;
import dev.store.server.compat.xds.v3.Node;
import dev.store.server.compat.xds.v3.SemanticVersion;
import dev.store.server.core.canary.Instance;

/**
 * What of a client decides how resources look to it. Equal ones are sent the same bytes.
 *
 * @param namespace where names lie that say no other
 * @param isProxy whether it is a proxy such as Envoy, rather than an application with gRPC
 * @param isJava whether it is grpc-java, which is told not to leave out instances that fail, and counts calls only where it could
 *     be asked for reports
 * @param certified whether it has a certificate to show to applications
 */
record Viewer(String namespace, String region, String zone, boolean isProxy, boolean isJava, boolean certified) {
    /** In the metadata of a node: it has a certificate. */
    static final String CERTIFIED = "certified";

    /** In the metadata of a node: what gray releases may choose it by. */
    static final String LABELS = "labels";

    private static final String GRPC = "gRPC";

    /** A call of grpc-java 1.85.1 that ends after its instance has gone never returns where it counts failures. */
    private static final String GRPC_JAVA = "gRPC Java";

    /**
     * A client as it says itself what it is.
     *
     * @param namespace a valid name
     * @param handed whether this member has a certificate for it
     */
    static Viewer of(Node node, String namespace, boolean handed) {
        boolean isProxy = !node.getUserAgentName().startsWith(GRPC);
        return new Viewer(
                namespace,
                node.getLocality().getRegion(),
                node.getLocality().getZone(),
                isProxy,
                node.getUserAgentName().startsWith(GRPC_JAVA),
                isProxy
                        ? handed
                        : node.getMetadata()
                                .getFieldsOrDefault(CERTIFIED, Value.getDefaultInstance())
                                .getBoolValue());
    }

    /** The same for what looks alike from everywhere. */
    Viewer anywhere() {
        return new Viewer(namespace, "", "", isProxy, isJava, certified);
    }

    /** A client for people, as far as it says itself what it is. */
    static XdsClient describe(Node node, String namespace) {
        String version = node.getUserAgentVersion();
        if (node.hasUserAgentBuildVersion()) {
            SemanticVersion built = node.getUserAgentBuildVersion().getVersion();
            version = built.getMajorNumber() + "." + built.getMinorNumber() + "." + built.getPatch();
        }
        return XdsClient.newBuilder()
                .setNode(shortened(node.getId()))
                .setNamespace(namespace)
                .setZone(shortened(node.getLocality().getZone()))
                .setRegion(shortened(node.getLocality().getRegion()))
                .setSoftware(shortened((node.getUserAgentName() + " " + version).strip()))
                .build();
    }

    /** A client as gray releases see it. */
    static Instance instance(Node node, String address) {
        ConfigInstance.Builder said = ConfigInstance.newBuilder().setId(shortened(node.getId()));
        node.getMetadata()
                .getFieldsOrDefault(LABELS, Value.getDefaultInstance())
                .getStructValue()
                .getFieldsMap()
                .forEach((name, value) -> said.putLabels(name, value.getStringValue()));
        return Instance.calling(said.build(), address);
    }

    private static String shortened(String text) {
        return text.length() > Limits.DISCOVERY_NAME_CHARACTERS
                ? text.substring(0, Limits.DISCOVERY_NAME_CHARACTERS)
                : text;
    }

    /** What a node says of itself beside what all do. */
    static String said(Node node, String field) {
        return node.getMetadata()
                .getFieldsOrDefault(field, Value.getDefaultInstance())
                .getStringValue();
    }
}
