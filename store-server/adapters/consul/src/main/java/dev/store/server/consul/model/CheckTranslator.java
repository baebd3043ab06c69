package dev.store.server.consul.model;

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
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.PercentDecoder;
import dev.store.server.discovery.directory.Instances;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Translates Consul's health check definitions into those of Store's service registry. The application reports the
 * status of a TTL check itself, and cluster members run the other kinds of checks.
 */
public final class CheckTranslator {
    /** The shortest time after which a critical service is deregistered, as in Consul. */
    private static final Duration DEREGISTER_AFTER_MIN = Duration.ofMinutes(1);

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final long TIMEOUT_MIN_MS = 100;
    private static final long INTERVAL_MIN_MS = 1_000;
    private static final List<String> KINDS = List.of("TTL", "HTTP", "TCP", "GRPC", "AliasService", "AliasNode");
    private static final List<String> SCRIPTS = List.of("Args", "ScriptArgs", "Script", "DockerContainerID");
    private static final List<String> SELF = List.of("", "localhost", "127.0.0.1", "0.0.0.0", "::1");
    private static final Set<String> FIELDS = ConsulJson.names(String.join(" ", KINDS)
            + " ID CheckID Name Notes Status ServiceID Token Namespace Partition Shell Interval Timeout Method Header Body"
            + " DisableRedirects TLSSkipVerify TLSServerName GRPCUseTLS TCPUseTLS SuccessBeforePassing"
            + " FailuresBeforeWarning FailuresBeforeCritical DeregisterCriticalServiceAfter OutputMaxSize");

    private CheckTranslator() {}

    /** Whether a definition says how the check gets its status. */
    public static boolean hasKind(JsonNode check) {
        return KINDS.stream().anyMatch(kind -> !ConsulJson.isZero(ConsulJson.field(check, kind)));
    }

    /** The id in a definition, or {@code otherwise} if it has none. */
    public static String id(JsonNode check, String otherwise) {
        return Stream.of(ConsulJson.text(check, "CheckID"), ConsulJson.text(check, "ID"))
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse(otherwise);
    }

    /** The id of a service check whose definition has no id. */
    public static String defaultId(String serviceId, int index, int count) {
        return "service:" + serviceId + (count > 1 ? ":" + (index + 1) : "");
    }

    /** The checks in the definition of a service. */
    public static List<Check> ofService(JsonNode service, Instance instance) {
        List<JsonNode> definitions = ServiceDefinitionTranslator.checks(service);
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
    public static Check of(JsonNode check, String id, InstanceOrBuilder owner) {
        for (String field : SCRIPTS) {
            if (!ConsulJson.isZero(ConsulJson.field(check, field))) {
                throw ConsulException.badRequest("Scripts are disabled on this agent: " + field
                        + " is not supported; let the script report to a check with a TTL");
            }
        }
        ConsulJson.requireKnown(check, FIELDS);
        Check.Builder builder = withDescription(check, id).setInitial(status(ConsulJson.text(check, "Status")));
        Duration after = ConsulJson.duration(check, "DeregisterCriticalServiceAfter");
        if (!after.isZero() && !owner.getService().equals(Instances.NODES)) {
            builder.setDeregisterAfterMs(Math.max(after.toMillis(), DEREGISTER_AFTER_MIN.toMillis()));
        }
        int outputMax = ConsulJson.number(check, "OutputMaxSize");
        if (outputMax < 0) {
            throw invalid("OutputMaxSize must be positive");
        }
        if (outputMax > 0) {
            builder.putAdapterFields(StoredFields.CHECK_OUTPUT_MAX, Integer.toString(outputMax));
        }
        kind(check, builder, owner.getAddress());
        return builder.build();
    }

    /** A check with the id, name and notes of a definition. */
    public static Check.Builder withDescription(JsonNode check, String id) {
        Check.Builder builder = Check.newBuilder().setName(StoredFields.checkName(id));
        if (!ConsulJson.text(check, "Name").isEmpty()) {
            builder.putAdapterFields(StoredFields.CHECK_NAME, ConsulJson.text(check, "Name"));
        }
        if (!ConsulJson.text(check, "Notes").isEmpty()) {
            builder.putAdapterFields(StoredFields.CHECK_NOTES, ConsulJson.text(check, "Notes"));
        }
        return builder;
    }

    public static HealthStatus status(String status) {
        return switch (status) {
            case "" -> HealthStatus.HEALTH_STATUS_UNSPECIFIED;
            case "passing", "pass" -> HealthStatus.HEALTH_STATUS_PASSING;
            case "warning", "warn" -> HealthStatus.HEALTH_STATUS_WARNING;
            case "critical", "fail" -> HealthStatus.HEALTH_STATUS_CRITICAL;
            default ->
                throw ConsulException.badRequest("Invalid check status: Status is " + ConsulJson.quoteForError(status)
                        + " (expected: passing, warning or critical)");
        };
    }

    private static void kind(JsonNode check, Check.Builder builder, String address) {
        Duration ttl = ConsulJson.duration(check, "TTL");
        AliasCheck alias = AliasCheck.newBuilder()
                .setHost(ConsulJson.text(check, "AliasNode"))
                .setId(ConsulJson.text(check, "AliasService"))
                .build();
        boolean isAlias = !alias.equals(AliasCheck.getDefaultInstance());
        boolean active = Stream.of("HTTP", "TCP", "GRPC")
                .anyMatch(kind -> !ConsulJson.text(check, kind).isEmpty());
        if (!ttl.isZero() && (active || !ConsulJson.duration(check, "Interval").isZero())) {
            throw invalid("Interval and TTL cannot both be specified, nor can TTL and HTTP, TCP or GRPC");
        }
        if (isAlias && (active || !ttl.isZero())) {
            throw invalid("a check with AliasService or AliasNode cannot have TTL, HTTP, TCP or GRPC");
        }
        if (isAlias) {
            builder.setAlias(alias);
        } else if (active) {
            active(check, builder, address);
        } else if (ttl.isZero()) {
            throw invalid("TTL must be > 0 for TTL checks; other checks need HTTP, TCP, GRPC or AliasService");
        } else {
            builder.setReported(
                    ReportedCheck.newBuilder().setTtlMs(Math.max(ttl.toMillis(), Limits.LEASE_TTL_MIN.toMillis())));
        }
    }

    private static void active(JsonNode check, Check.Builder builder, String address) {
        Url url;
        boolean tls;
        if (!ConsulJson.text(check, "HTTP").isEmpty()) {
            url = target(check, "HTTP", "", address);
            tls = url.scheme().equals("https");
            builder.setHttp(http(check, url)).setPortNumber(url.port() != 0 ? url.port() : tls ? 443 : 80);
        } else if (!ConsulJson.text(check, "TCP").isEmpty()) {
            url = target(check, "TCP", "tcp://", address);
            tls = ConsulJson.flag(check, "TCPUseTLS");
            builder.setTcp(TcpCheck.getDefaultInstance()).setPortNumber(url.port());
        } else {
            url = target(check, "GRPC", "grpc://", address);
            tls = ConsulJson.flag(check, "GRPCUseTLS");
            builder.setGrpc(GrpcCheck.newBuilder().setService(url.target().replaceFirst("^/", "")))
                    .setPortNumber(url.port());
        }
        String serverName = ConsulJson.text(check, "TLSServerName");
        CheckTls options = CheckTls.newBuilder()
                .setSkipVerify(ConsulJson.flag(check, "TLSSkipVerify"))
                .setServerName(serverName.isEmpty() && !url.host().equals(address) ? url.host() : serverName)
                .build();
        if (tls) {
            builder.setTls(options);
        } else if (builder.hasHttp() && (options.getSkipVerify() || !serverName.isEmpty())) {
            builder.getHttpBuilder().setRedirectTls(options);
        }
        Duration interval = ConsulJson.duration(check, "Interval");
        Duration timeout = ConsulJson.duration(check, "Timeout");
        builder.setIntervalMs(interval.isZero() ? 0 : Math.max(INTERVAL_MIN_MS, interval.toMillis()))
                .setTimeoutMs(Math.max(TIMEOUT_MIN_MS, (timeout.isZero() ? DEFAULT_TIMEOUT : timeout).toMillis()))
                .setSuccesses(ConsulJson.number(check, "SuccessBeforePassing"))
                .setFailures(ConsulJson.number(check, "FailuresBeforeCritical"))
                .setWarningFailures(ConsulJson.number(check, "FailuresBeforeWarning"));
    }

    /**
     * Parses the URL or address that a check probes. It must name the host of the check's instance or node, because
     * members probe no other host. In a registration at the agent, localhost also means that host.
     */
    private static Url target(JsonNode check, String field, String prefix, String address) {
        String text = ConsulJson.text(check, field);
        Url url = Url.parse(prefix + text);
        if (url == null || (prefix.isEmpty() ? !url.scheme().matches("https?") : url.port() == 0)) {
            throw invalid(field + " is " + ConsulJson.quoteForError(text) + " (expected: "
                    + (prefix.isEmpty() ? "an http or https URL" : "a host and a port") + ")");
        }
        if (!url.host().equalsIgnoreCase(address) && !SELF.contains(url.host())) {
            throw invalid(field + " names the host " + ConsulJson.quoteForError(url.host())
                    + " (expected: the address of the service or node, " + ConsulJson.quoteForError(address) + ")");
        }
        return url;
    }

    private static HttpCheck.Builder http(JsonNode check, Url url) {
        HttpCheck.Builder http = HttpCheck.newBuilder()
                .setPath(url.target())
                .setMethod(ConsulJson.text(check, "Method"))
                .setBody(ConsulJson.text(check, "Body"))
                .setFollowRedirects(!ConsulJson.flag(check, "DisableRedirects"));
        JsonNode headers = ConsulJson.objectField(check, "Header");
        // Sorted, so that the same definition gives the same check.
        for (String name :
                headers.properties().stream().map(Map.Entry::getKey).sorted().toList()) {
            for (JsonNode value : ConsulJson.list(headers, name)) {
                if (!value.isString()) {
                    throw ConsulJson.typeError("Header", value, "string");
                }
                http.addHeaders(HttpHeader.newBuilder().setName(name).setValue(value.stringValue()));
            }
        }
        if (!url.userInfo().isEmpty()
                && ConsulJson.field(headers, "Authorization").isMissingNode()) {
            ByteString login =
                    PercentDecoder.path(url.userInfo().contains(":") ? url.userInfo() : url.userInfo() + ":");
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
