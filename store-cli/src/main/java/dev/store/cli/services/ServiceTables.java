package dev.store.cli.services;

import dev.store.api.v1.CallDestination;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.ConfigInUse;
import dev.store.api.v1.ConfigOrigin;
import dev.store.api.v1.DescribeServiceResponse;
import dev.store.api.v1.DescribedInstance;
import dev.store.api.v1.ServiceAlternative;
import dev.store.api.v1.ServiceCaller;
import dev.store.api.v1.ServiceCalls;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Origin;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;

/** The tables and the JSON rows of {@code store service show}. */
final class ServiceTables {
    record FailingCheck(DescribedInstance instance, CheckState check) {}

    static final Columns<DescribedInstance> INSTANCES = new Columns<DescribedInstance>()
            .text("NODE", "node", DescribedInstance::getNode)
            .text("ID", "id", DescribedInstance::getId)
            .text("ADDRESS", "address", DescribedInstance::getAddress)
            .text("STATUS", "status", instance -> ServiceText.status(instance.getStatus()))
            .text("VERSION", "version", DescribedInstance::getVersion)
            .text("ZONE", "zone", DescribedInstance::getZone)
            .number("WEIGHT", "weight", DescribedInstance::getWeight)
            .cell("SHARE", instance -> percent(instance.getPercent()))
            .rightAligned()
            .text("REASON", "reason", DescribedInstance::getReason)
            .flexible()
            .field((json, instance) -> {
                json.field("since_ms", instance.getSinceMs())
                        .field("source", instance.getSource())
                        .field("called", instance.getCalled())
                        .field("percent", instance.getPercent())
                        .array("failing_checks");
                instance.getFailingChecksList()
                        .forEach(
                                check -> ServiceText.check(json.object(), check).endObject());
                json.endArray();
            });

    static final Columns<FailingCheck> CHECKS = new Columns<FailingCheck>()
            .cell(
                    "INSTANCE",
                    row -> row.instance().getNode() + "/" + row.instance().getId())
            .cell("CHECK", row -> row.check().getName())
            .cell("STATUS", row -> ServiceText.status(row.check().getStatus()))
            .cell("SINCE", row -> ServiceText.age(row.check().getSinceMs()))
            .cell("OUTPUT", row -> row.check().getOutput())
            .flexible();

    static final Columns<CallDestination> DESTINATIONS = new Columns<CallDestination>()
            .cell("ROUTE", to -> to.getRoute().isEmpty() ? "(no match)" : to.getRoute())
            .text("SERVICE", "service", CallDestination::getService)
            .text("SUBSET", "subset", CallDestination::getSubset)
            .text("PORT", "port", CallDestination::getPort)
            .cell("SHARE", to -> percent(to.getPercent()))
            .rightAligned()
            .cell("INSTANCES", to -> to.hasInstances() ? Integer.toString(to.getInstances()) : "hidden")
            .rightAligned()
            .field((json, to) -> {
                json.field("route", to.getRoute())
                        .field("default_route", to.getDefaultRoute())
                        .field("percent", to.getPercent());
                if (to.hasInstances()) {
                    json.field("instances", to.getInstances());
                }
            });

    static final Columns<ServiceAlternative> ALTERNATIVES = new Columns<ServiceAlternative>()
            .text("ELSEWHERE", "name", ServiceAlternative::getName)
            .cell(
                    "USE",
                    other -> other.getInUse()
                            ? "gets calls"
                            : other.getFailoverTarget() ? "failover target" : "copy only")
            .number("HEALTHY", "healthy", ServiceAlternative::getHealthy)
            .text("PROBLEM", "problem", ServiceAlternative::getProblem)
            .flexible()
            .field((json, other) ->
                    json.field("failover_target", other.getFailoverTarget()).field("in_use", other.getInUse()));

    static final Columns<ConfigInUse> CONFIGURATION = new Columns<ConfigInUse>()
            .text(
                    "ENTRY",
                    "entry",
                    use -> use.getKey().getGroup() + "/" + use.getKey().getName())
            .cell("RUNS", ServiceTables::running)
            .number("TARGET", "target_version", ConfigInUse::getMeantVersion)
            .cell("INSTANCES", use -> String.join(" ", use.getInstancesList()))
            .flexible()
            .text("FAILURE", "failure", ConfigInUse::getFailure)
            .field((json, use) -> {
                json.field("running_version", use.getRunningVersion())
                        .field("home", use.getOrigin().getRegion())
                        .field("home_version", use.getOrigin().getVersion())
                        .array("instances");
                use.getInstancesList().forEach(json::element);
                json.endArray();
            });

    static final Columns<ServiceCaller> CALLERS = new Columns<ServiceCaller>()
            .text(
                    "CALLER",
                    "principal",
                    caller -> Origin.of(caller.getIdentity().getPrincipal(), "", "")
                            .principal())
            .text("ADDRESS", "address", caller -> caller.getIdentity().getAddress())
            .number("CLIENTS", "count", ServiceCaller::getCount)
            .text("SOFTWARE", "user_agent", caller -> caller.getIdentity().getUserAgent())
            .flexible()
            .text("XDS CLIENT", "xds_client", ServiceCaller::getXdsClient);

    private ServiceTables() {}

    static List<FailingCheck> failingChecks(DescribeServiceResponse service) {
        return service.getInstancesList().stream()
                .flatMap(instance ->
                        instance.getFailingChecksList().stream().map(check -> new FailingCheck(instance, check)))
                .toList();
    }

    static String balancing(ServiceCalls calls) {
        return calls.getBalancing()
                .name()
                .replace("BALANCING_", "")
                .replace('_', '-')
                .toLowerCase(Locale.ROOT);
    }

    /** Three digits, so that a small share does not look like none. */
    private static String percent(double value) {
        return BigDecimal.valueOf(value)
                        .round(new MathContext(3))
                        .stripTrailingZeros()
                        .toPlainString() + "%";
    }

    private static String running(ConfigInUse use) {
        ConfigOrigin origin = use.getOrigin();
        return use.getRunningVersion() == 0
                ? "none"
                : use.getRunningVersion()
                        + (origin.getVersion() == 0
                                ? ""
                                : " (" + origin.getVersion() + " in " + origin.getRegion() + ")");
    }
}
