package dev.store.cli.xds;

import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsTelemetry;
import dev.store.cli.command.ConnectionConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code store xds bootstrap} for the access logs, metrics and traces of a proxy. */
final class TelemetryFlags {
    @Option(
            names = "--access-log",
            paramLabel = "TARGET",
            order = 31,
            description = "For Envoy: write JSON access logs to stdout, otlp or an absolute path; may be repeated.")
    List<String> accessLogs = List.of();

    @Option(
            names = "--metrics",
            paramLabel = "[IP:]PORT",
            order = 32,
            description = "For Envoy: serve Prometheus metrics and /ready on this port. Default IP: 0.0.0.0.")
    String metrics = "";

    @Option(
            names = "--admin-socket",
            paramLabel = "FILE",
            order = 33,
            description = "With --metrics: the Unix socket of Envoy's admin interface. Default: a file in /tmp.")
    String adminSocket = "";

    @Option(
            names = "--otlp",
            paramLabel = "HOST:PORT",
            order = 34,
            description = "For Envoy: send traces to this OTLP/gRPC collector. For TLS, start with https://.")
    String otlp = "";

    @Option(
            names = "--otlp-ca",
            paramLabel = "FILE",
            order = 35,
            description = "The CAs of an https collector. Default: those of the system.")
    String otlpCa = "";

    @Option(
            names = "--trace-ratio",
            paramLabel = "RATIO",
            order = 36,
            description = "With --otlp: the share of requests without a trace that start one, 0 to 1. Default: 1.")
    @Nullable
    Double traceRatio;

    /** Starts a request with these options. */
    XdsBootstrapRequest.Builder newRequest() {
        XdsBootstrapRequest.Builder request = XdsBootstrapRequest.newBuilder();
        XdsTelemetry.Builder telemetry = XdsTelemetry.newBuilder()
                .addAllAccessLogs(accessLogs)
                .setMetrics(metrics)
                .setAdminSocket(ConnectionConfig.absolute(adminSocket))
                .setOtlp(otlp)
                .setOtlpCaFile(ConnectionConfig.absolute(otlpCa));
        if (traceRatio != null) {
            telemetry.setTraceRatio(traceRatio);
        }
        if (telemetry.build().getSerializedSize() > 0) {
            request.setTelemetry(telemetry);
        }
        return request;
    }
}
