package dev.store.server.mesh.xds.bootstrap;

import com.google.protobuf.Value;
import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.XdsTelemetry;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.v3.Node;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The validated telemetry options of a proxy. The bootstrap file holds them, and the proxy sends them in its node metadata. They are
 * not part of a policy, because a proxy applies the policies of many teams, and only its operator may choose the files that it writes and
 * the collector that sees its requests.
 *
 * @param accessLogs {@link #STDOUT}, {@link #OTLP} or the paths of files
 * @param metrics the listen address for Prometheus; null if there is none
 * @param collector the address of the OTLP collector; null if there is none
 */
public record TelemetryOptions(
        List<String> accessLogs,
        @Nullable Endpoint metrics,
        @Nullable Endpoint collector,
        double traceRatio) {
    /** The access log on standard output. */
    public static final String STDOUT = "stdout";

    /** The access log that goes to the collector. */
    public static final String OTLP = "otlp";

    /** The cluster of the collector, under a name that no service can have. */
    public static final String COLLECTOR_CLUSTER = "store+otlp";

    /** Envoy samples in steps of one in a million, so a smaller ratio would mean 0. */
    private static final double MIN_RATIO = 0.000_001;

    /** Fits {@code sockaddr_un} on Linux and macOS. */
    private static final int SOCKET_BYTES = 100;

    // The prefix keeps these apart from the metadata that users have added to their own bootstrap files.
    private static final String LOGS_KEY = "store.access_logs";
    private static final String METRICS_KEY = "store.metrics";
    private static final String OTLP_KEY = "store.otlp";
    private static final String RATIO_KEY = "store.trace_ratio";

    /** Reads the options from the metadata that a proxy has sent. */
    public static TelemetryOptions of(Node node) {
        XdsTelemetry.Builder given = XdsTelemetry.newBuilder()
                .addAllAccessLogs(NodeInfo.metadataStrings(node, LOGS_KEY))
                .setMetrics(NodeInfo.metadataString(node, METRICS_KEY))
                .setOtlp(NodeInfo.metadataString(node, OTLP_KEY));
        Value ratio = node.getMetadata().getFieldsMap().get(RATIO_KEY);
        if (ratio != null) {
            given.setTraceRatio(ratio.hasNumberValue() ? ratio.getNumberValue() : Double.NaN);
        }
        return of(given.build());
    }

    static TelemetryOptions of(XdsTelemetry given) {
        checkLogs(given);
        double ratio = given.hasTraceRatio() ? given.getTraceRatio() : 1;
        if (ratio != 0 && !(ratio >= MIN_RATIO && ratio <= 1)) {
            throw XdsBootstrapFile.invalid("trace_ratio", Double.toString(ratio), "0, or 0.000001 to 1");
        }
        if (given.getOtlp().isEmpty()
                && (given.hasTraceRatio() || given.getAccessLogsList().contains(OTLP))) {
            throw invalid("otlp", "", "the collector's address, such as --otlp 127.0.0.1:4317");
        }
        String ca = given.getOtlpCaFile();
        if (!ca.isEmpty() && !(usesTls(given) && isFile(ca, Limits.XDS_TELEMETRY_BYTES))) {
            throw invalid("otlp_ca_file", ca, "an absolute path, with --otlp https://HOST:PORT");
        }
        String socket = given.getAdminSocket();
        if (!socket.isEmpty() && (given.getMetrics().isEmpty() || !isFile(socket, SOCKET_BYTES))) {
            throw invalid(
                    "admin_socket", socket, "an absolute path of at most " + SOCKET_BYTES + " bytes, with --metrics");
        }
        return new TelemetryOptions(
                given.getAccessLogsList().stream().distinct().toList(),
                given.getMetrics().isEmpty()
                        ? null
                        : SidecarPorts.listenAddress("metrics", given.getMetrics(), "0.0.0.0"),
                given.getOtlp().isEmpty() ? null : collector(given.getOtlp()),
                ratio);
    }

    static boolean usesTls(XdsTelemetry given) {
        return given.getOtlp().startsWith("https://");
    }

    /** Adds the options to the node metadata. */
    void write(ObjectNode metadata) {
        if (!accessLogs.isEmpty()) {
            accessLogs.forEach(metadata.putArray(LOGS_KEY)::add);
        }
        if (metrics != null) {
            metadata.put(METRICS_KEY, metrics.toString());
        }
        if (collector != null) {
            metadata.put(OTLP_KEY, collector.toString()).put(RATIO_KEY, traceRatio);
        }
    }

    private static void checkLogs(XdsTelemetry given) {
        if (given.getAccessLogsCount() > Limits.XDS_ACCESS_LOGS) {
            throw XdsBootstrapFile.invalid(
                    "access_logs", given.getAccessLogsCount() + " logs", "at most " + Limits.XDS_ACCESS_LOGS);
        }
        for (String log : given.getAccessLogsList()) {
            if (!log.equals(STDOUT) && !log.equals(OTLP) && !isFile(log, Limits.XDS_TELEMETRY_BYTES)) {
                throw invalid("access_logs", log, "stdout, otlp or the absolute path of a file");
            }
        }
    }

    private static boolean isFile(String path, int maxBytes) {
        return path.startsWith("/")
                && !path.endsWith("/")
                && path.getBytes(StandardCharsets.UTF_8).length <= maxBytes
                && path.chars().noneMatch(Character::isISOControl);
    }

    private static Endpoint collector(String text) {
        String expected = "[http[s]://]HOST:PORT of an OTLP/gRPC collector, such as 127.0.0.1:4317";
        Endpoint address;
        try {
            address = Endpoint.parse(text.replaceAll("^https?://|/$", ""));
        } catch (IllegalArgumentException e) {
            throw invalid("otlp", text, expected);
        }
        if (text.length() > Limits.XDS_TELEMETRY_BYTES
                || address.port() == 0
                || address.isWildcard()
                || !HostAddress.isUsable(address.host())) {
            throw invalid("otlp", text, expected);
        }
        return address;
    }

    private static StoreException invalid(String field, String text, String expected) {
        return XdsBootstrapFile.invalid(field, PrintableText.of(text), expected);
    }
}
