package dev.store.server.discovery.request;

import static dev.store.server.discovery.request.InstanceRequests.between;
import static dev.store.server.discovery.request.InstanceRequests.invalid;
import static dev.store.server.discovery.request.InstanceRequests.quote;
import static dev.store.server.discovery.request.InstanceRequests.text;

import dev.store.api.Limits;
import dev.store.api.v1.AliasCheck;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HttpCheck;
import dev.store.api.v1.HttpHeader;
import dev.store.api.v1.Instance;
import dev.store.api.v1.RegisterRequest;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the checks of a registration. Every error names the field, its value and what was expected. */
public final class CheckRequests {
    private static final long INTERVAL_MIN_MS = 1_000;
    private static final long TIMEOUT_MIN_MS = 100;
    private static final long TIMEOUT_MAX_MS = 3_600_000;
    private static final int PATH_CHARACTERS = 1_024;
    private static final int GRPC_SERVICE_CHARACTERS = 256;
    private static final int HEADERS = 64;
    private static final int THRESHOLD_MAX = 100;

    /** A method or header name (RFC 9110, section 5.6.2). */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]{1,128}");

    private static final Pattern SERVER_NAME = Pattern.compile("[A-Za-z0-9_.:-]{0,253}");

    private CheckRequests() {}

    static void checks(Instance instance) {
        between("instance.checks", instance.getChecksCount(), 0, Limits.INSTANCE_CHECKS);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < instance.getChecksCount(); i++) {
            Check check = instance.getChecks(i);
            String field = "instance.checks[" + i + "]";
            InstanceRequests.id(field + ".name", check.getName());
            if (check.getName().equals(InstanceKey.HEARTBEAT)) {
                throw invalid(field + ".name", "\"heartbeat\"", "another name; this one is reserved");
            }
            if (!names.add(check.getName())) {
                throw invalid(
                        field + ".name", quote(check.getName()), "a name that is unique among the instance's checks");
            }
            between(field + ".initial", check.getInitialValue(), 0, 3);
            InstanceRequests.adapterFields(field + ".adapter_fields", check.getAdapterFieldsMap());
            zeroOrBetween(
                    field + ".deregister_after_ms",
                    check.getDeregisterAfterMs(),
                    1_000,
                    Limits.DEREGISTER_AFTER_MAX.toMillis());
            kind(field, check, instance);
        }
    }

    /** Validates the results in a registration. Each must belong to a reported check of the instance. */
    public static void results(RegisterRequest request) {
        between("results", request.getResultsCount(), 0, Limits.INSTANCE_CHECKS);
        for (int i = 0; i < request.getResultsCount(); i++) {
            CheckState result = request.getResults(i);
            between("results[" + i + "].status", result.getStatusValue(), 1, 3);
            if (request.getInstance().getChecksList().stream()
                    .noneMatch(check -> check.hasReported() && check.getName().equals(result.getName()))) {
                throw invalid("results[" + i + "].name", quote(result.getName()), "a reported check of the instance");
            }
        }
    }

    private static void kind(String field, Check check, Instance instance) {
        switch (check.getKindCase()) {
            case REPORTED -> {
                passive(field, check);
                zeroOrBetween(
                        field + ".reported.ttl_ms",
                        check.getReported().getTtlMs(),
                        Limits.LEASE_TTL_MIN.toMillis(),
                        Limits.LEASE_TTL_MAX.toMillis());
            }
            case ALIAS -> {
                passive(field, check);
                alias(field + ".alias", check.getAlias());
            }
            case HTTP -> {
                active(field, check, instance, "http");
                http(field + ".http", check.getHttp());
            }
            case TCP -> active(field, check, instance, "tcp");
            case GRPC -> {
                active(field, check, instance, "grpc");
                text(field + ".grpc.service", check.getGrpc().getService(), GRPC_SERVICE_CHARACTERS);
            }
            case KIND_NOT_SET -> throw invalid(field, "no kind", "reported, http, tcp, grpc or alias");
        }
    }

    private static void passive(String field, Check check) {
        if (check.getSuccesses() != 0
                || check.getFailures() != 0
                || check.getWarningFailures() != 0
                || check.getIntervalMs() != 0
                || check.getPortNumber() != 0
                || check.hasTls()) {
            throw invalid(
                    field,
                    quote(check.getName()),
                    "no successes, failures, interval_ms, port_number or tls, which are for active checks");
        }
    }

    private static void alias(String field, AliasCheck alias) {
        text(field + ".host", alias.getHost(), Limits.INSTANCE_ID_CHARACTERS);
        text(field + ".id", alias.getId(), Limits.INSTANCE_ID_CHARACTERS);
        if (!alias.getService().isEmpty()) {
            InstanceRequests.name(field + ".service", alias.getService());
        }
    }

    private static void active(String field, Check check, Instance instance, String kind) {
        between(field + ".successes", check.getSuccesses(), 0, THRESHOLD_MAX);
        between(field + ".failures", check.getFailures(), 0, THRESHOLD_MAX);
        between(field + ".warning_failures", check.getWarningFailures(), 0, THRESHOLD_MAX);
        between(field + ".port_number", check.getPortNumber(), 0, 65_535);
        zeroOrBetween(
                field + ".interval_ms", check.getIntervalMs(), INTERVAL_MIN_MS, Limits.DEREGISTER_AFTER_MAX.toMillis());
        zeroOrBetween(field + ".timeout_ms", check.getTimeoutMs(), TIMEOUT_MIN_MS, TIMEOUT_MAX_MS);
        if (ActiveCheck.port(instance, check) == 0) {
            throw invalid(
                    field + "." + kind + ".port",
                    quote(ActiveCheck.portName(check)),
                    "the name of a port of the instance, or empty for its first port");
        }
        String serverName = ActiveCheck.tls(check).getServerName();
        if (!SERVER_NAME.matcher(serverName).matches()) {
            throw invalid(field + ".tls.server_name", quote(serverName), "a host name");
        }
    }

    private static void http(String field, HttpCheck http) {
        String path = http.getPath();
        if (path.length() > PATH_CHARACTERS
                || !(path.isEmpty() || path.startsWith("/"))
                || path.chars().anyMatch(c -> c <= ' ' || c >= 0x7f)) {
            throw invalid(
                    field + ".path",
                    quote(path),
                    "'/' and printable ASCII, at most " + PATH_CHARACTERS + " characters in total");
        }
        if (!http.getMethod().isEmpty() && !TOKEN.matcher(http.getMethod()).matches()) {
            throw invalid(field + ".method", quote(http.getMethod()), "an HTTP method");
        }
        between(field + ".headers", http.getHeadersCount(), 0, HEADERS);
        for (HttpHeader header : http.getHeadersList()) {
            if (!TOKEN.matcher(header.getName()).matches()) {
                throw invalid(field + ".headers", quote(header.getName()), "the name of an HTTP header");
            }
            // The value is not shown, because it may be a secret.
            if (header.getValue().chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
                throw invalid(field + ".headers", quote(header.getName()), "a value without control characters");
            }
        }
    }

    private static void zeroOrBetween(String field, long value, long least, long most) {
        if (value != 0) {
            between(field, value, least, most);
        }
    }
}
