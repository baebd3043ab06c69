package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Value;
import dev.store.api.Limits;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.XdsClient;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.mesh.xds.v3.SemanticVersion;
import java.util.List;

/**
 * The properties of an xDS client that determine its resources. Clients with equal properties get the same bytes.
 *
 * @param namespace the namespace of names that do not specify one
 * @param isProxy whether it is a proxy such as Envoy, and not a gRPC application
 * @param isJava whether it is grpc-java, which gets no outlier detection, and counts calls only if the cluster has an
 *     LRS server
 * @param certified whether it has a certificate for calls between applications
 */
public record NodeInfo(
        String namespace,
        String region,
        String zone,
        boolean isProxy,
        boolean isJava,
        boolean certified,
        EnvoyTraits envoy) {
    /** The node metadata field that says that the client has a certificate. */
    public static final String CERTIFIED = "certified";

    /** The node metadata field with the labels by which canary releases select clients. */
    public static final String LABELS = "labels";

    /** The node metadata field with the name of the gateway that a proxy runs. */
    public static final String GATEWAY = "gateway";

    private static final String GRPC = "gRPC";

    /** With outlier detection, grpc-java 1.85.1 never completes a call that finishes after its instance was removed. */
    private static final String GRPC_JAVA = "gRPC Java";

    /**
     * Reads the properties from the node that the client sent.
     *
     * @param namespace a valid name
     * @param hasCertificate whether this member has a certificate for the client
     */
    public static NodeInfo of(Node node, String namespace, boolean hasCertificate) {
        boolean isProxy = !node.getUserAgentName().startsWith(GRPC);
        return new NodeInfo(
                namespace,
                node.getLocality().getRegion(),
                node.getLocality().getZone(),
                isProxy,
                node.getUserAgentName().startsWith(GRPC_JAVA),
                isProxy
                        ? hasCertificate
                        : node.getMetadata()
                                .getFieldsOrDefault(CERTIFIED, Value.getDefaultInstance())
                                .getBoolValue(),
                EnvoyTraits.of(node));
    }

    /** The same properties for a client that has a certificate. */
    public NodeInfo withCertificate() {
        return new NodeInfo(namespace, region, zone, isProxy, isJava, true, envoy);
    }

    /** The same properties without the locality, for resources that do not depend on it. */
    NodeInfo withoutLocality() {
        return new NodeInfo(namespace, "", "", isProxy, isJava, certified, envoy);
    }

    /** Describes a client for listings, from the node that it sent. */
    public static XdsClient describe(Node node, String namespace) {
        String version = node.getUserAgentVersion();
        if (node.hasUserAgentBuildVersion()) {
            SemanticVersion built = node.getUserAgentBuildVersion().getVersion();
            version = built.getMajorNumber() + "." + built.getMinorNumber() + "." + built.getPatch();
        }
        return XdsClient.newBuilder()
                .setNode(truncated(node.getId()))
                .setNamespace(namespace)
                .setGateway(truncated(metadataString(node, GATEWAY)))
                .setZone(truncated(node.getLocality().getZone()))
                .setRegion(truncated(node.getLocality().getRegion()))
                .setSoftware(truncated((node.getUserAgentName() + " " + version).strip()))
                .build();
    }

    /** The client's identity for canary releases. */
    public static CanaryCandidate instance(Node node, String address) {
        ConfigInstance.Builder metadataString = ConfigInstance.newBuilder().setId(truncated(node.getId()));
        node.getMetadata()
                .getFieldsOrDefault(LABELS, Value.getDefaultInstance())
                .getStructValue()
                .getFieldsMap()
                .forEach((name, value) -> metadataString.putLabels(name, value.getStringValue()));
        return CanaryCandidate.ofTrafficCaller(metadataString.build(), address);
    }

    /** Shortens a name that a client sent to the length of a valid name. */
    public static String truncated(String text) {
        return text.length() > Limits.DISCOVERY_NAME_CHARACTERS
                ? text.substring(0, Limits.DISCOVERY_NAME_CHARACTERS)
                : text;
    }

    /** A field of the node's metadata that is a list of strings; empty if it is missing. */
    public static List<String> metadataStrings(Node node, String field) {
        return node
                .getMetadata()
                .getFieldsOrDefault(field, Value.getDefaultInstance())
                .getListValue()
                .getValuesList()
                .stream()
                .map(Value::getStringValue)
                .toList();
    }

    /** A string field of the node's metadata; empty if it is missing. */
    public static String metadataString(Node node, String field) {
        return node.getMetadata()
                .getFieldsOrDefault(field, Value.getDefaultInstance())
                .getStringValue();
    }
}
