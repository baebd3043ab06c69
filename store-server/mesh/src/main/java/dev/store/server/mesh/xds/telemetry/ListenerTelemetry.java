package dev.store.server.mesh.xds.telemetry;

import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Message;
import dev.store.server.mesh.xds.bootstrap.TelemetryOptions;
import dev.store.server.mesh.xds.resource.EnvoyTraits;
import dev.store.server.mesh.xds.v3.AccessLog;
import dev.store.server.mesh.xds.v3.AnyValue;
import dev.store.server.mesh.xds.v3.ApiVersion;
import dev.store.server.mesh.xds.v3.CustomTag;
import dev.store.server.mesh.xds.v3.FileAccessLog;
import dev.store.server.mesh.xds.v3.Filter;
import dev.store.server.mesh.xds.v3.FilterChain;
import dev.store.server.mesh.xds.v3.FractionalPercent;
import dev.store.server.mesh.xds.v3.GrpcService;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import dev.store.server.mesh.xds.v3.KeyValueList;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.OpenTelemetryAccessLogConfig;
import dev.store.server.mesh.xds.v3.OpenTelemetryConfig;
import dev.store.server.mesh.xds.v3.ParentBasedSamplerConfig;
import dev.store.server.mesh.xds.v3.StdoutAccessLog;
import dev.store.server.mesh.xds.v3.TcpProxy;
import dev.store.server.mesh.xds.v3.TraceIdRatioBasedSamplerConfig;
import dev.store.server.mesh.xds.v3.TrafficDirection;
import dev.store.server.mesh.xds.v3.TypedExtensionConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Adds access logs and tracing to listeners. Proxies with equal values share the results.
 *
 * @param service the name of the proxy in logs and traces
 */
record ListenerTelemetry(TelemetryOptions options, String namespace, String service, EnvoyTraits envoy) {
    private static final int MILLION = 1_000_000;

    Listener addTo(Listener listener) {
        Listener.Builder result = listener.toBuilder();
        for (FilterChain.Builder chain : result.getFilterChainsBuilderList()) {
            chain.getFiltersBuilderList().stream()
                    .filter(Filter.Builder::hasTypedConfig)
                    .forEach(filter ->
                            filter.setTypedConfig(addTo(filter.getTypedConfig(), listener.getTrafficDirection())));
        }
        return result.build();
    }

    private Any addTo(Any filter, TrafficDirection direction) {
        if (filter.is(TcpProxy.class)) {
            return Any.pack(ProxyTelemetry.unpack(filter, TcpProxy.class).toBuilder()
                    .addAllAccessLog(logs(AccessLogFormat.tcp(direction, namespace, service)))
                    .build());
        }
        if (!filter.is(HttpConnectionManager.class)) {
            return filter;
        }
        HttpConnectionManager.Builder manager = ProxyTelemetry.unpack(filter, HttpConnectionManager.class).toBuilder()
                .addAllAccessLog(logs(AccessLogFormat.http(direction, namespace, service)));
        if (options.collector() != null) {
            trace(manager.getTracingBuilder(), direction);
        }
        return Any.pack(manager.build());
    }

    private void trace(HttpConnectionManager.Tracing.Builder tracing, TrafficDirection direction) {
        // A gateway is both a server and a client. A sidecar has a listener for each role.
        tracing.setSpawnUpstreamSpan(BoolValue.of(direction == TrafficDirection.UNSPECIFIED))
                .addCustomTags(url(direction))
                .getProviderBuilder()
                .setName("envoy.tracers.opentelemetry")
                .setTypedConfig(Any.pack(OpenTelemetryConfig.newBuilder()
                        .setGrpcService(collector())
                        .setServiceName(service)
                        .setSampler(sampler())
                        .build()));
    }

    /** Replaces Envoy's own tag, which has the query. An older Envoy cannot format a tag, so it reports no URL. */
    private CustomTag.Builder url(TrafficDirection direction) {
        CustomTag.Builder tag = CustomTag.newBuilder().setTag("http.url");
        return envoy.isRecent()
                ? tag.setValue("%REQ(:SCHEME)%://%REQ(:AUTHORITY)%" + AccessLogFormat.path(direction))
                : tag.setLiteral(CustomTag.Literal.newBuilder().setValue("-"));
    }

    /**
     * Follows the decision in {@code traceparent}, and applies the ratio only to new traces. With Envoy's {@code random_sampling}, each proxy
     * would sample again, and cut traces short.
     */
    private TypedExtensionConfig sampler() {
        FractionalPercent.Builder share = FractionalPercent.newBuilder()
                .setNumerator((int) Math.round(options.traceRatio() * MILLION))
                .setDenominator(FractionalPercent.DenominatorType.MILLION);
        TypedExtensionConfig ratio = sampler(
                "trace_id_ratio_based",
                TraceIdRatioBasedSamplerConfig.newBuilder().setSamplingPercentage(share));
        return sampler("parent_based", ParentBasedSamplerConfig.newBuilder().setWrappedSampler(ratio));
    }

    private static TypedExtensionConfig sampler(String name, Message.Builder config) {
        return TypedExtensionConfig.newBuilder()
                .setName("envoy.tracers.opentelemetry.samplers." + name)
                .setTypedConfig(Any.pack(config.build()))
                .build();
    }

    private List<AccessLog> logs(AccessLogFormat format) {
        return options.accessLogs().stream()
                .map(destination -> log(destination, format))
                .toList();
    }

    private AccessLog log(String destination, AccessLogFormat format) {
        return switch (destination) {
            case TelemetryOptions.STDOUT ->
                logger("stdout", StdoutAccessLog.newBuilder().setLogFormat(format.json()));
            case TelemetryOptions.OTLP -> logger("open_telemetry", otlp(format));
            default ->
                logger("file", FileAccessLog.newBuilder().setPath(destination).setLogFormat(format.json()));
        };
    }

    private static AccessLog logger(String name, Message.Builder config) {
        return AccessLog.newBuilder()
                .setName("envoy.access_loggers." + name)
                .setTypedConfig(Any.pack(config.build()))
                .build();
    }

    private OpenTelemetryAccessLogConfig.Builder otlp(AccessLogFormat format) {
        OpenTelemetryAccessLogConfig.Builder log = OpenTelemetryAccessLogConfig.newBuilder();
        if (envoy.isRecent()) {
            log.setLogName("access").setGrpcService(collector());
        } else {
            log.getCommonConfigBuilder()
                    .setLogName("access")
                    .setGrpcService(collector())
                    .setTransportApiVersion(ApiVersion.V3);
        }
        return log.setResourceAttributes(attributes(Map.of("service.name", service, "service.namespace", namespace)))
                .setBody(AnyValue.newBuilder().setStringValue(format.summary()))
                .setAttributes(attributes(format.fields()));
    }

    private static KeyValueList attributes(Map<String, String> values) {
        KeyValueList.Builder list = KeyValueList.newBuilder();
        // Sorted, so that all members build the same bytes.
        new TreeMap<>(values)
                .forEach((key, value) ->
                        list.addValuesBuilder().setKey(key).getValueBuilder().setStringValue(value));
        return list.build();
    }

    private GrpcService collector() {
        return GrpcService.newBuilder()
                .setEnvoyGrpc(GrpcService.EnvoyGrpc.newBuilder()
                        .setClusterName(TelemetryOptions.COLLECTOR_CLUSTER)
                        .setAuthority(
                                Objects.requireNonNull(options.collector()).toString()))
                .build();
    }
}
