package dev.store.server.mesh.xds.telemetry;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.store.api.v1.XdsClient;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.xds.bootstrap.MetricsListener;
import dev.store.server.mesh.xds.bootstrap.TelemetryOptions;
import dev.store.server.mesh.xds.resource.EnvoyTraits;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.Node;
import java.util.stream.Stream;

/**
 * Adds access logs, tracing and metric names to the finished resources of one proxy, so that every kind of listener gets them in the same
 * way. The resources of a proxy without telemetry options stay as they are.
 */
public final class ProxyTelemetry {
    private final TelemetryOptions options;
    private final ListenerTelemetry listeners;
    private final XdsResourceCache resources;
    private final String serves;

    /** @param node the identity that the proxy sent with its first request */
    public ProxyTelemetry(Node node, String namespace, XdsResourceCache resources) {
        this.options = TelemetryOptions.of(node);
        this.resources = resources;
        this.serves = NodeInfo.truncated(NodeInfo.metadataString(node, "serves"));
        XdsClient client =
                NodeInfo.describe(node, namespace).toBuilder().setServes(serves).build();
        this.listeners = new ListenerTelemetry(options, namespace, serviceName(client), EnvoyTraits.of(node));
    }

    /** The name of a proxy in logs, traces and metrics: its gateway, or else its service, or else its node id. */
    static String serviceName(XdsClient client) {
        return Stream.of(client.getGateway(), client.getServes())
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse(client.getNode());
    }

    /** Adds the fields of a scrape target to a description that has the client's address. */
    public void describe(XdsClient.Builder description) {
        Endpoint listen = options.metrics();
        if (listen != null) {
            String host = listen.isWildcard() ? description.getAddress() : listen.host();
            description.setServes(serves).setMetrics(new Endpoint(host, listen.port()).toString());
        }
    }

    /** A resource with this proxy's telemetry. */
    public VersionedResource addTo(ResourceKind kind, ResourceName name, VersionedResource resource) {
        if (kind == ResourceKind.LISTENER
                && (options.collector() != null || !options.accessLogs().isEmpty())) {
            return resources
                    .derived(
                            kind,
                            resource,
                            listeners,
                            () -> listeners.addTo(unpack(resource.resource(), Listener.class)))
                    .withSuffixOf(resource.version());
        }
        if (kind == ResourceKind.CLUSTER && options.metrics() != null) {
            String statName = MetricsListener.statName(name);
            return resources.derived(
                    kind,
                    resource,
                    statName,
                    () -> unpack(resource.resource(), Cluster.class).toBuilder()
                            .setAltStatName(statName)
                            .build());
        }
        return resource;
    }

    static <M extends Message> M unpack(Any packed, Class<M> type) {
        try {
            // An Any keeps the unpacked message, which a copy does only briefly.
            return packed.toBuilder().build().unpack(type);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse a resource that this member built", e);
        }
    }
}
