package dev.store.cli.services;

import dev.store.api.text.ListText;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.SetPolicyResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store service policy} command: show or change the load-balancing and protection policy of a service. */
@Command(
        name = "policy",
        header = "Show or change the load-balancing and protection policy of a service.",
        description = {
            "Without options, shows the policy. Each option changes one setting and keeps the others.",
            "Changes are pushed to the service's subscribers, which apply them immediately."
        },
        footer = {
            "",
            "Examples:",
            "  store service policy payments",
            "  store service policy payments --balancing peak-ewma --eject-after 3",
            "  store service policy payments --failover us,ap",
            "  store service policy payments --clear"
        })
final class ServicePolicyCommand extends CallCommand {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name. The service need not have instances.")
    String service = "";

    @Option(
            names = "--protect",
            paramLabel = "PERCENT",
            order = 1,
            description = "Panic threshold: below this percentage of healthy instances, all are returned and"
                    + " none is removed; 0 disables it. Default: 30.")
    @Nullable
    Integer protect;

    @Option(
            names = "--protect-hold",
            paramLabel = "TIME",
            order = 2,
            description = "How long protection delays the removal of an instance. Default: 1h.")
    @Nullable
    String protectHold;

    @Option(
            names = "--balancing",
            paramLabel = "NAME",
            order = 3,
            description = "Load-balancing algorithm: round-robin, random, weighted, least-requests, peak-ewma,"
                    + " consistent-hash, or client (each client chooses). Default: client.")
    @Nullable
    String balancing;

    @Option(
            names = "--zone-preference",
            paramLabel = "ON|OFF",
            order = 4,
            description = "Whether to prefer instances in the caller's zone. Default: on.")
    @Nullable
    String zonePreference;

    @Option(
            names = "--zone-min-healthy",
            paramLabel = "N",
            order = 5,
            description = "Minimum number of healthy instances for a zone to be preferred. Default: 1.")
    @Nullable
    Integer zoneMinHealthy;

    @Option(
            names = "--default-version",
            paramLabel = "VERSION",
            order = 6,
            description = "Version for callers that request none. Default: any version.")
    @Nullable
    String defaultVersion;

    @Option(
            names = "--eject-after",
            paramLabel = "N",
            order = 7,
            description = "Eject an instance after this many consecutive failed calls; -1 disables it. Default: 5.")
    @Nullable
    Integer ejectAfter;

    @Option(
            names = "--eject-errors",
            paramLabel = "PERCENT",
            order = 8,
            description = "Eject an instance at this percentage of failed calls; -1 disables it. Default: 50.")
    @Nullable
    Integer ejectErrors;

    @Option(
            names = "--eject-for",
            paramLabel = "TIME",
            order = 9,
            description = "Duration of the first ejection. Default: 10s.")
    @Nullable
    String ejectFor;

    @Option(
            names = "--eject-most",
            paramLabel = "PERCENT",
            order = 10,
            description = "Maximum percentage of instances that are ejected at a time. Default: 50.")
    @Nullable
    Integer ejectMost;

    @Option(
            names = "--failover",
            paramLabel = "TARGETS",
            order = 11,
            description =
                    "Where callers go when too few instances are healthy, in order: imported regions, or service:NAME"
                            + " for a standby.")
    @Nullable
    String failover;

    @Option(
            names = "--failover-below",
            paramLabel = "N",
            order = 12,
            description = "Fail over when fewer instances than this are healthy. Default: 1.")
    @Nullable
    Integer failoverBelow;

    @Option(
            names = "--failover-return",
            paramLabel = "TIME",
            order = 13,
            description = "How long the instances must be healthy again before callers return. Default: 30s.")
    @Nullable
    String failoverReturn;

    @Option(
            names = "--standby-for",
            paramLabel = "SERVICES",
            order = 14,
            description = "The services that may use this one as their standby.")
    @Nullable
    String standbyFor;

    @Option(
            names = "--unset",
            paramLabel = "SETTING",
            split = ",",
            order = 15,
            description = "Remove these settings: failover, standby-for or default-version.")
    List<String> unset = List.of();

    @Option(names = "--clear", order = 16, description = "Reset the policy to the defaults.")
    boolean clear;

    ServicePolicyCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        List<Consumer<ServicePolicy.Builder>> changes = changes();
        if (clear && !changes.isEmpty()) {
            throw new IllegalArgumentException("--clear: combined with other settings (expected: --clear alone)");
        }
        if (clear) {
            return set(client, null);
        }
        if (changes.isEmpty()) {
            return show(client);
        }
        ServicePolicy.Builder policy = current(client).getPolicy().toBuilder();
        changes.forEach(change -> change.accept(policy));
        return set(client, policy.build());
    }

    private List<Consumer<ServicePolicy.Builder>> changes() {
        List<Consumer<ServicePolicy.Builder>> changes = new ArrayList<>();
        unset.forEach(setting -> changes.add(removal(setting)));
        on(changes, protect, ServicePolicy.Builder::setProtectPercent);
        on(changes, millis("--protect-hold", protectHold), ServicePolicy.Builder::setProtectHoldMs);
        on(changes, balancing == null ? null : balancing(balancing), ServicePolicy.Builder::setBalancing);
        on(changes, zonePreference == null ? null : !isOn(zonePreference), ServicePolicy.Builder::setNoZonePreference);
        on(changes, zoneMinHealthy, ServicePolicy.Builder::setZoneMinHealthy);
        on(changes, defaultVersion, ServicePolicy.Builder::setDefaultVersion);
        on(changes, ejectAfter, (policy, value) -> policy.getOutliersBuilder().setConsecutiveFailures(value));
        on(changes, ejectErrors, (policy, value) -> policy.getOutliersBuilder().setErrorPercent(value));
        on(
                changes,
                millis("--eject-for", ejectFor),
                (policy, value) -> policy.getOutliersBuilder().setEjectionMs(value));
        on(changes, ejectMost, (policy, value) -> policy.getOutliersBuilder().setMaxEjectedPercent(value));
        on(changes, failover, (policy, list) -> policy.clearFailover().addAllFailover(ListText.texts(list)));
        on(changes, failoverBelow, ServicePolicy.Builder::setFailoverMinHealthy);
        // 0 would select the default.
        on(
                changes,
                millis("--failover-return", failoverReturn),
                (policy, value) -> policy.setFailoverReturnMs(Math.max(1, value)));
        on(changes, standbyFor, (policy, list) -> policy.clearStandbyFor().addAllStandbyFor(ListText.texts(list)));
        return changes;
    }

    private static Consumer<ServicePolicy.Builder> removal(String setting) {
        return switch (setting) {
            case "failover" -> ServicePolicy.Builder::clearFailover;
            case "standby-for" -> ServicePolicy.Builder::clearStandbyFor;
            case "default-version" -> ServicePolicy.Builder::clearDefaultVersion;
            default ->
                throw new IllegalArgumentException(
                        "--unset: \"" + setting + "\" (expected: failover, standby-for or default-version)");
        };
    }

    private static <T> void on(
            List<Consumer<ServicePolicy.Builder>> changes,
            @Nullable T value,
            BiConsumer<ServicePolicy.Builder, T> set) {
        if (value != null) {
            changes.add(policy -> set.accept(policy, value));
        }
    }

    private static @Nullable Long millis(String option, @Nullable String text) {
        return text == null ? null : Durations.parseMillis(option, text);
    }

    private static boolean isOn(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "on" -> true;
            case "off" -> false;
            default -> throw new IllegalArgumentException("--zone-preference: \"" + text + "\" (expected: on or off)");
        };
    }

    private static Balancing balancing(String text) {
        for (Balancing each : Balancing.values()) {
            if (each != Balancing.UNRECOGNIZED && name(each).equalsIgnoreCase(text)) {
                return each;
            }
        }
        throw new IllegalArgumentException("--balancing: \"" + text
                + "\" (expected: client, round-robin, random, weighted, least-requests, peak-ewma or consistent-hash)");
    }

    private static String name(Balancing balancing) {
        return balancing == Balancing.BALANCING_UNSPECIFIED
                ? "client"
                : balancing
                        .name()
                        .substring("BALANCING_".length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
    }

    private ResolveResponse current(BlockingClient client) throws IOException {
        return client.unary(
                DiscoveryGrpc.getResolveMethod(),
                ResolveRequest.newBuilder()
                        .setNamespace(namespace())
                        .setService(service)
                        .setRead(ReadOptions.getDefaultInstance())
                        .setEvery(true)
                        .setLimit(1)
                        .build());
    }

    private int set(BlockingClient client, @Nullable ServicePolicy policy) throws IOException {
        SetPolicyRequest.Builder request = SetPolicyRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setService(service);
        if (policy != null) {
            request.setPolicy(policy);
        }

        SetPolicyResponse response = client.unary(DiscoveryGrpc.getSetPolicyMethod(), request.build());
        response.getWarningsList()
                .forEach(warning -> context.err().println("store: warning: " + Text.escapeControls(warning)));
        return printConfirmation(policy == null ? "cleared" : "set", response.getHeader());
    }

    private int show(BlockingClient client) throws IOException {
        ResolveResponse response = current(client);
        if (!response.getKnown()) {
            context.err().println("store: no such service: " + service);
            return ExitCode.NO;
        }
        Map<String, Object> settings = settings(response.getPolicy());
        if (json()) {
            Json document = new Json().object().field("set", response.hasPolicy());
            settings.forEach((name, value) -> {
                if (value instanceof Long number) {
                    document.field(name, number);
                } else {
                    document.field(name, value.toString());
                }
            });
            context.println(document.endObject().take());
            return ExitCode.OK;
        }
        Table table = new Table(1, "SETTING", "VALUE");
        settings.forEach((name, value) -> table.row(name, value.toString()));
        context.print(table);
        return ExitCode.OK;
    }

    /** Returns the effective settings, including defaults, keyed by the field names of {@code ServicePolicy}. */
    private static Map<String, Object> settings(ServicePolicy policy) {
        OutlierPolicy outliers = policy.getOutliers();
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("protect_percent", policy.hasProtectPercent() ? (long) policy.getProtectPercent() : 30L);
        settings.put("protect_hold_ms", policy.hasProtectHoldMs() ? policy.getProtectHoldMs() : 3_600_000L);
        settings.put("balancing", name(policy.getBalancing()));
        settings.put("zone_preference", policy.getNoZonePreference() ? "off" : "on");
        settings.put("zone_min_healthy", orElse(policy.getZoneMinHealthy(), 1));
        settings.put("default_version", policy.getDefaultVersion());
        settings.put("consecutive_failures", orElse(outliers.getConsecutiveFailures(), 5));
        settings.put("error_percent", orElse(outliers.getErrorPercent(), 50));
        settings.put("ejection_ms", orElse(outliers.getEjectionMs(), 10_000));
        settings.put("max_ejected_percent", orElse(outliers.getMaxEjectedPercent(), 50));
        if (policy.getFailoverCount() > 0) {
            settings.put("failover", String.join(",", policy.getFailoverList()));
            settings.put("failover_min_healthy", orElse(policy.getFailoverMinHealthy(), 1));
            settings.put("failover_return_ms", orElse(policy.getFailoverReturnMs(), 30_000));
        }
        if (policy.getStandbyForCount() > 0) {
            settings.put("standby_for", String.join(",", policy.getStandbyForList()));
        }
        return settings;
    }

    private static long orElse(long value, long whenZero) {
        return value == 0 ? whenZero : value;
    }
}
