package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.TrafficPolicy;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.Http1ProtocolOptions;
import dev.store.server.mesh.xds.v3.Http2ProtocolOptions;
import dev.store.server.mesh.xds.v3.HttpProtocolOptions;

/** Builds the HTTP options of a proxy's listeners and clusters. */
public final class HttpOptions {
    /** The host of an HTTP/1.0 request that names none. Only a default host matches it. */
    public static final String NO_HOST = "unknown.invalid";

    /** Matches offers of protocols other than WebSocket, such as the {@code TLS/1.2} of Apache HttpClient. */
    private static final String IGNORED_UPGRADES = "[^wW].*";

    private static final int GATEWAY_STREAM_WINDOW_BYTES = 64 * 1024;

    /** The protocol in which a proxy calls the instances of a cluster. */
    enum Version {
        HTTP1,
        HTTP2,
        /** If only some instances declare HTTP/2, each request keeps its caller's protocol, so gRPC calls still work. */
        AS_CALLER
    }

    private HttpOptions() {}

    /** The HTTP/1 options of a listener. By default, Envoy responds with 403 to an upgrade that it may ignore (RFC 9110, section 7.8). */
    public static Http1ProtocolOptions.Builder downstream() {
        Http1ProtocolOptions.Builder options = http1().setAcceptHttp10(true).setDefaultHostForHttp10(NO_HOST);
        options.addIgnoreHttp11UpgradeBuilder().getSafeRegexBuilder().setRegex(IGNORED_UPGRADES);
        return options;
    }

    private static Http1ProtocolOptions.Builder http1() {
        return Http1ProtocolOptions.newBuilder().setEnableTrailers(true);
    }

    /** Sets the HTTP options of a cluster. */
    static void upstream(Cluster.Builder cluster, Version version, TrafficPolicy policy, boolean isGateway) {
        Http2ProtocolOptions.Builder http2 = Http2ProtocolOptions.newBuilder().setAllowConnect(true);
        if (isGateway) {
            // The connection's window stays large, so that a few slow clients cannot stall the others.
            http2.setInitialStreamWindowSize(UInt32Value.of(GATEWAY_STREAM_WINDOW_BYTES));
        }
        HttpProtocolOptions.Builder options = HttpProtocolOptions.newBuilder();
        switch (version) {
            case HTTP1 -> options.getExplicitHttpConfigBuilder().setHttpProtocolOptions(http1());
            case HTTP2 -> options.getExplicitHttpConfigBuilder().setHttp2ProtocolOptions(http2);
            case AS_CALLER ->
                options.getUseDownstreamProtocolConfigBuilder()
                        .setHttpProtocolOptions(http1())
                        .setHttp2ProtocolOptions(http2);
        }
        if (policy.hasConnectionIdleTimeoutMs()) {
            options.getCommonHttpProtocolOptionsBuilder()
                    .setIdleTimeout(Durations.fromMillis(policy.getConnectionIdleTimeoutMs()));
        }
        cluster.putTypedExtensionProtocolOptions(
                HttpProtocolOptions.getDescriptor().getFullName(), Any.pack(options.build()));
    }
}
