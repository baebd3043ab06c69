package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.AliasCheck;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckTls;
import dev.store.api.v1.GrpcCheck;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HttpCheck;
import dev.store.api.v1.HttpHeader;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceOrBuilder;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.TcpCheck;
import dev.store.server.core.records.Instances;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Translates Consul's check definitions into checks of the registry. The owner reports the status of a TTL check, and
 * members run the other kinds.
 */
final class CheckForm {
    /** As in Consul. */
    private static final Duration DEREGISTER_AFTER_MIN = Duration.ofMinutes(1);

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final long TIMEOUT_MIN_MS = 100;
    private static final long INTERVAL_MIN_MS = 1_000;
    private static final List<String> KINDS = List.of("TTL", "HTTP", "TCP", "GRPC", "AliasService", "AliasNode");
    private static final List<String> SCRIPTS = List.of("Args", "ScriptArgs", "Script", "DockerContainerID");
    private static final List<String> SELF = List.of("", "localhost", "127.0.0.1", "0.0.0.0", "::1");
    private static final Set<String> FIELDS = Json.names(String.join(" ", KINDS)
            + " ID CheckID Name Notes Status ServiceID Token Namespace Partition Shell Interval Timeout Method Header Body"
            + " DisableRedirects TLSSkipVerify TLSServerName GRPCUseTLS TCPUseTLS SuccessBeforePassing"
            + " FailuresBeforeWarning FailuresBeforeCritical DeregisterCriticalServiceAfter OutputMaxSize");

    private CheckForm() {}

    /** Whether a definition says how the check gets its status. */
    static boolean hasKind(JsonNode check) {
        return KINDS.stream().anyMatch(kind -> !Json.isZero(Json.field(check, kind)));
    }

    /** The id in a definition, or {@code otherwise} if it has none. */
    static String id(JsonNode check, String otherwise) {
        return Stream.of(Json.text(check, "CheckID"), Json.text(check, "ID"))
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse(otherwise);
    }

    /** The id of a service check whose definition has no id. */
    static String defaultId(String serviceId, int index, int count) {
        return "service:" + serviceId + (count > 1 ? ":" + (index + 1) : "");
    }

    /** The checks in the definition of a service. */
    static List<Check> ofService(JsonNode service, Instance instance) {
        List<JsonNode> definitions = Registration.checks(service);
        List<Check> checks = new ArrayList<>();
        for (int i = 0; i < definitions.size(); i++) {
            JsonNode definition = definitions.get(i);
            checks.add(of(definition, id(definition, defaultId(instance.getId(), i, definitions.size())), instance));
        }
        return checks;
    }

    /**
     * Translates one check definition.
     *
     * @param owner the instance or the node record that gets the check
     */
    static Check of(JsonNode check, String id, InstanceOrBuilder owner) {
        for (String field : SCRIPTS) {
            if (!Json.isZero(Json.field(check, field))) {
                throw ConsulException.badRequest("Scripts are disabled on this agent: " + field
                        + " is not supported; let the script report to a check with a TTL");
            }
        }
        Json.requireKnown(check, FIELDS);
        Check.Builder made = described(check, id).setInitial(status(Json.text(check, "Status")));
        Duration after = Json.duration(check, "DeregisterCriticalServiceAfter");
        if (!after.isZero() && !owner.getService().equals(Instances.NODES)) {
            made.setDeregisterAfterMs(Math.max(after.toMillis(), DEREGISTER_AFTER_MIN.toMillis()));
        }
        int outputMax = Json.number(check, "OutputMaxSize");
        if (outputMax < 0) {
            throw invalid("OutputMaxSize must be positive");
        }
        if (outputMax > 0) {
            made.putAdapterFields(StoredFields.CHECK_OUTPUT_MAX, Integer.toString(outputMax));
        }
        kind(check, made, owner.getAddress());
        return made.build();
    }

    /** A check with the id, name and notes of a definition. */
    static Check.Builder described(JsonNode check, String id) {
        Check.Builder made = Check.newBuilder().setName(StoredFields.checkName(id));
        if (!Json.text(check, "Name").isEmpty()) {
            made.putAdapterFields(StoredFields.CHECK_NAME, Json.text(check, "Name"));
        }
        if (!Json.text(check, "Notes").isEmpty()) {
            made.putAdapterFields(StoredFields.CHECK_NOTES, Json.text(check, "Notes"));
        }
        return made;
    }

    static HealthStatus status(String status) {
        return switch (status) {
            case "" -> HealthStatus.HEALTH_STATUS_UNSPECIFIED;
            case "passing", "pass" -> HealthStatus.HEALTH_STATUS_PASSING;
            case "warning", "warn" -> HealthStatus.HEALTH_STATUS_WARNING;
            case "critical", "fail" -> HealthStatus.HEALTH_STATUS_CRITICAL;
            default ->
                throw ConsulException.badRequest("Invalid check status: Status is " + Json.shown(status)
                        + " (expected: passing, warning or critical)");
        };
    }

    private static void kind(JsonNode check, Check.Builder made, String address) {
        Duration ttl = Json.duration(check, "TTL");
        AliasCheck alias = AliasCheck.newBuilder()
                .setHost(Json.text(check, "AliasNode"))
                .setId(Json.text(check, "AliasService"))
                .build();
        boolean isAlias = !alias.equals(AliasCheck.getDefaultInstance());
        boolean active = Stream.of("HTTP", "TCP", "GRPC")
                .anyMatch(kind -> !Json.text(check, kind).isEmpty());
        if (!ttl.isZero() && (active || !Json.duration(check, "Interval").isZero())) {
            throw invalid("Interval and TTL cannot both be specified, nor can TTL and HTTP, TCP or GRPC");
        }
        if (isAlias && (active || !ttl.isZero())) {
            throw invalid("a check with AliasService or AliasNode cannot have TTL, HTTP, TCP or GRPC");
        }
        if (isAlias) {
            made.setAlias(alias);
        } else if (active) {
            active(check, made, address);
        } else if (ttl.isZero()) {
            throw invalid("TTL must be > 0 for TTL checks; other checks need HTTP, TCP, GRPC or AliasService");
        } else {
            made.setReported(
                    ReportedCheck.newBuilder().setTtlMs(Math.max(ttl.toMillis(), Limits.LEASE_TTL_MIN.toMillis())));
        }
    }

    private static void active(JsonNode check, Check.Builder made, String address) {
        Url url;
        boolean tls;
        if (!Json.text(check, "HTTP").isEmpty()) {
            url = target(check, "HTTP", "", address);
            tls = url.scheme().equals("https");
            made.setHttp(http(check, url)).setPortNumber(url.port() != 0 ? url.port() : tls ? 443 : 80);
        } else if (!Json.text(check, "TCP").isEmpty()) {
            url = target(check, "TCP", "tcp://", address);
            tls = Json.flag(check, "TCPUseTLS");
            made.setTcp(TcpCheck.getDefaultInstance()).setPortNumber(url.port());
        } else {
            url = target(check, "GRPC", "grpc://", address);
            tls = Json.flag(check, "GRPCUseTLS");
            made.setGrpc(GrpcCheck.newBuilder().setService(url.target().replaceFirst("^/", "")))
                    .setPortNumber(url.port());
        }
        String serverName = Json.text(check, "TLSServerName");
        CheckTls options = CheckTls.newBuilder()
                .setSkipVerify(Json.flag(check, "TLSSkipVerify"))
                .setServerName(serverName.isEmpty() && !url.host().equals(address) ? url.host() : serverName)
                .build();
        if (tls) {
            made.setTls(options);
        } else if (made.hasHttp() && (options.getSkipVerify() || !serverName.isEmpty())) {
            made.getHttpBuilder().setRedirectTls(options);
        }
        Duration interval = Json.duration(check, "Interval");
        Duration timeout = Json.duration(check, "Timeout");
        made.setIntervalMs(interval.isZero() ? 0 : Math.max(INTERVAL_MIN_MS, interval.toMillis()))
                .setTimeoutMs(Math.max(TIMEOUT_MIN_MS, (timeout.isZero() ? DEFAULT_TIMEOUT : timeout).toMillis()))
                .setSuccesses(Json.number(check, "SuccessBeforePassing"))
                .setFailures(Json.number(check, "FailuresBeforeCritical"))
                .setWarningFailures(Json.number(check, "FailuresBeforeWarning"));
    }

    /** A member probes only the address of the check's owner. For an agent, localhost is that host too. */
    private static Url target(JsonNode check, String field, String prefix, String address) {
        String text = Json.text(check, field);
        Url url = Url.parse(prefix + text);
        if (url == null || (prefix.isEmpty() ? !url.scheme().matches("https?") : url.port() == 0)) {
            throw invalid(field + " is " + Json.shown(text) + " (expected: "
                    + (prefix.isEmpty() ? "an http or https URL" : "a host and a port") + ")");
        }
        if (!url.host().equalsIgnoreCase(address) && !SELF.contains(url.host())) {
            throw invalid(field + " names the host " + Json.shown(url.host())
                    + " (expected: the address of the service or node, " + Json.shown(address) + ")");
        }
        return url;
    }

    private static HttpCheck.Builder http(JsonNode check, Url url) {
        HttpCheck.Builder http = HttpCheck.newBuilder()
                .setPath(url.target())
                .setMethod(Json.text(check, "Method"))
                .setBody(Json.text(check, "Body"))
                .setFollowRedirects(!Json.flag(check, "DisableRedirects"));
        JsonNode headers = Json.part(check, "Header");
        // Sorted, so that the same definition gives the same check.
        for (String name :
                headers.properties().stream().map(Map.Entry::getKey).sorted().toList()) {
            for (JsonNode value : Json.list(headers, name)) {
                if (!value.isTextual()) {
                    throw Json.wrong("Header", value, "string");
                }
                http.addHeaders(HttpHeader.newBuilder().setName(name).setValue(value.textValue()));
            }
        }
        if (!url.userInfo().isEmpty() && Json.field(headers, "Authorization").isMissingNode()) {
            ByteString login = Percent.path(url.userInfo().contains(":") ? url.userInfo() : url.userInfo() + ":");
            http.addHeaders(HttpHeader.newBuilder()
                    .setName("Authorization")
                    .setValue("Basic " + Base64.getEncoder().encodeToString(login.toByteArray())));
        }
        return http;
    }

    private static ConsulException invalid(String reason) {
        return ConsulException.badRequest("Invalid check: " + reason);
    }
}
