package dev.store.server.mesh.xds.telemetry;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.store.server.mesh.xds.resource.RbacBuilder;
import dev.store.server.mesh.xds.v3.SubstitutionFormatString;
import dev.store.server.mesh.xds.v3.TrafficDirection;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The fields of an access log entry, as Envoy's format strings.
 *
 * @param summary the body of an OTLP log record
 */
record AccessLogFormat(SortedMap<String, String> fields, String summary) {
    static AccessLogFormat http(TrafficDirection direction, String namespace, String service) {
        SortedMap<String, String> fields = common(direction, namespace, service, RbacBuilder.HTTP_FILTER);
        String path = path(direction);
        fields.put("path", path);
        fields.put("protocol", "%PROTOCOL%");
        fields.put("method", "%REQ(:METHOD)%");
        fields.put("host", "%REQ(:AUTHORITY)%");
        fields.put("status", "%RESPONSE_CODE%");
        fields.put("grpc_status", "%GRPC_STATUS_NUMBER%");
        fields.put("details", "%RESPONSE_CODE_DETAILS%");
        fields.put("route", "%ROUTE_NAME%");
        fields.put("user_agent", "%REQ(USER-AGENT)%");
        fields.put("request_id", "%REQ(X-REQUEST-ID)%");
        fields.put("trace_id", "%TRACE_ID%");

        return new AccessLogFormat(fields, "%REQ(:METHOD)% " + path + " %RESPONSE_CODE%");
    }

    /**
     * The path without the query, which can hold credentials. The path before a rewrite is in a header, which the caller of an inbound
     * listener could forge.
     */
    static String path(TrafficDirection direction) {
        return direction == TrafficDirection.INBOUND ? "%PATH(NQ:PATH)%" : "%PATH(NQ:ORIG_OR_PATH)%";
    }

    static AccessLogFormat tcp(TrafficDirection direction, String namespace, String service) {
        SortedMap<String, String> fields = common(direction, namespace, service, RbacBuilder.TCP_FILTER);
        fields.put("protocol", "TCP");
        fields.put("details", "%CONNECTION_TERMINATION_DETAILS%");
        return new AccessLogFormat(fields, "TCP %DOWNSTREAM_REMOTE_ADDRESS% to %UPSTREAM_HOST%");
    }

    private static SortedMap<String, String> common(
            TrafficDirection direction, String namespace, String service, String rbacFilter) {
        SortedMap<String, String> fields = new TreeMap<>();
        fields.put("namespace", namespace);
        fields.put("service", service.replace("%", "%%"));
        fields.put(
                "listener",
                direction == TrafficDirection.UNSPECIFIED
                        ? "gateway"
                        : direction.name().toLowerCase(Locale.ROOT));
        fields.put("time", "%START_TIME%");
        fields.put("duration_ms", "%DURATION%");
        fields.put("bytes_received", "%BYTES_RECEIVED%");
        fields.put("bytes_sent", "%BYTES_SENT%");
        fields.put("client", "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%");
        fields.put("target", "%UPSTREAM_CLUSTER_RAW%");
        fields.put("instance", "%UPSTREAM_HOST%");
        fields.put("attempts", "%UPSTREAM_REQUEST_ATTEMPT_COUNT%");
        fields.put("flags", "%RESPONSE_FLAGS%");
        fields.put("connect_error", "%UPSTREAM_TRANSPORT_FAILURE_REASON%");
        if (direction == TrafficDirection.INBOUND) {
            fields.put("caller", "%DOWNSTREAM_PEER_DNS_SAN%");
            fields.put("caller_uri", "%DOWNSTREAM_PEER_URI_SAN%");
            fields.put("observed", "%DYNAMIC_METADATA(" + rbacFilter + ":shadow_engine_result)%");
        }
        return fields;
    }

    SubstitutionFormatString json() {
        Struct.Builder json = Struct.newBuilder();
        fields.forEach((name, format) ->
                json.putFields(name, Value.newBuilder().setStringValue(format).build()));
        return SubstitutionFormatString.newBuilder().setJsonFormat(json).build();
    }
}
