package dev.store.server.dns;

import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.raft.access.NameRange;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.kernel.collections.ConcatenatedList;
import dev.store.server.kernel.collections.LazyLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the service instances for a DNS name such as {@code web.service.store}.
 *
 * <p>Tags and service names may both contain dots, so the labels can be split into a tag and a service in several ways.
 * Consul's split, in which the service is the last label, is tried first. The lookup uses the first split for which the
 * service exists and has the tag.
 *
 * <p>The response must not reveal whether services exist that the caller may not read. They count as missing, and the
 * query is refused only if the caller may read none of the services that the name could mean.
 */
final class ServiceLookup {
    private final DnsNameLookup names;
    private final QueryName queryName;
    private final DnsPermissions permissions;

    /**
     * The instances that were found.
     *
     * @param exists false if the name has neither instances nor names below it
     */
    record Result(List<InstanceState> instances, boolean exists) {}

    /**
     * One way to split the labels.
     *
     * @param tag empty for all instances
     */
    private record Split(String tag, String service) {}

    private record Match(Split split, ResolvedService service) {}

    ServiceLookup(DnsNameLookup names, QueryName queryName, DnsPermissions permissions) {
        this.names = names;
        this.queryName = queryName;
        this.permissions = permissions;
    }

    /** Fails if the caller may not know the result. */
    CompletableFuture<Result> run() {
        List<Match> matches = matches(queryName.leadingLabels());
        String checked = checkedService(matches);
        if (permissions.allows(NameRange.of(checked))) {
            return authorizedResult(matches, checked);
        }
        // With query name minimization, a resolver may ask for this name on its way to a longer one that the caller may
        // read.
        return hasChildren()
                .thenCompose(branch -> branch
                        ? CompletableFuture.completedFuture(new Result(List.of(), true))
                        : authorizedResult(matches, checked));
    }

    private CompletableFuture<Result> authorizedResult(List<Match> matches, String checked) {
        return permissions.require(NameRange.of(checked)).thenCompose(allowed -> {
            if (matches.isEmpty()) {
                names.requireKnown(queryName, checked.toLowerCase(Locale.ROOT));
            }
            Predicate<String> filter = permissions.filter();
            List<InstanceState> instances = instances(matches, name -> name.equals(checked) || filter.test(name));
            return instances.isEmpty()
                    ? hasChildren().thenApply(branch -> new Result(instances, branch))
                    : CompletableFuture.completedFuture(new Result(instances, true));
        });
    }

    /** The service for which the caller needs the permission: one that it may read, if the name can mean such a service. */
    private String checkedService(List<Match> matches) {
        List<String> meanings = Stream.concat(
                        matches.stream().map(match -> match.service.name()),
                        splits(queryName.leadingLabels()).stream()
                                .flatMap(split -> Stream.of(split.service, split.service.toLowerCase(Locale.ROOT))))
                .toList();
        Optional<String> granted =
                meanings.stream().filter(permissions::isGranted).findFirst();
        return granted.orElse(meanings.get(0));
    }

    private List<Split> splits(List<String> words) {
        int shortestTag = queryName.kind() == QueryName.Kind.TAGGED ? 1 : 0;
        return IntStream.iterate(words.size() - 1, length -> length >= shortestTag, length -> length - 1)
                .mapToObj(length -> new Split(
                        String.join(".", words.subList(0, length)),
                        String.join(".", words.subList(length, words.size()))))
                .toList();
    }

    private List<Match> matches(List<String> words) {
        List<Match> matches = new ArrayList<>(1);
        for (Split split : splits(words)) {
            for (ResolvedService service : names.services(queryName, split.service)) {
                if (service.instances().stream().anyMatch(state -> hasTag(state.getInstance(), split.tag))) {
                    matches.add(new Match(split, service));
                }
            }
        }
        return matches;
    }

    /** The instances of the first split that has a readable service, in all letter cases of that service's name. */
    private List<InstanceState> instances(List<Match> matches, Predicate<String> readable) {
        List<List<InstanceState>> instances = new ArrayList<>();
        Split chosen = null;
        for (Match match : matches) {
            if ((chosen == null || chosen.equals(match.split)) && readable.test(match.service.name())) {
                chosen = match.split;
                instances.add(LazyLists.filter(
                        match.service.servingDefaultVersion(),
                        state -> !hasFailed(state)
                                && hasTag(state.getInstance(), match.split.tag)
                                && hasPort(state.getInstance())));
            }
        }
        return instances.size() == 1 ? instances.get(0) : new ConcatenatedList<>(instances);
    }

    private static boolean hasTag(Instance instance, String tag) {
        return tag.isEmpty() || instance.getTagsList().stream().anyMatch(tag::equalsIgnoreCase);
    }

    private boolean hasPort(Instance instance) {
        return queryName.port().isEmpty() || HostRecords.port(instance, queryName.port()) != null;
    }

    private static Stream<InstanceState> serving(ResolvedService service) {
        return service.servingDefaultVersion().stream().filter(state -> !hasFailed(state));
    }

    /**
     * A service's protection threshold keeps critical instances in results, because the members may just be unable to
     * reach them. That doubt does not apply if the owner has reported the failure, and Consul's clients expect no
     * critical instances at all.
     */
    private static boolean hasFailed(InstanceState state) {
        return state.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL
                && (ConsulFields.isFromConsul(state) || reportsFailure(state) || reportsFailure(state.getNode()));
    }

    private static boolean reportsFailure(InstanceState state) {
        for (CheckState result : state.getChecksList()) {
            if (result.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL
                    && state.getInstance().getChecksList().stream()
                            .anyMatch(check ->
                                    check.hasReported() && check.getName().equals(result.getName()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a longer name has records for this caller. NXDOMAIN would tell resolvers that none has (RFC 8020). */
    private CompletableFuture<Boolean> hasChildren() {
        List<String> words = queryName.leadingLabels();
        if (queryName.kind() == QueryName.Kind.TAGGED || !queryName.port().isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        // The parents of _web._green.service and of _http._tcp.web.service.
        boolean underscored = QueryName.hasUnderscore(words.get(0))
                && (words.size() == 1
                        || !instances(matches(words.subList(1, words.size())), this::isReadable)
                                .isEmpty());
        if (underscored || splits(words).stream().anyMatch(this::endsLongerTag)) {
            return CompletableFuture.completedFuture(true);
        }
        return names.index(queryName.namespace())
                .thenApply(index -> index.servicesBelow(String.join(".", words)).stream()
                        .anyMatch(
                                service -> readableInstances(service).findAny().isPresent()));
    }

    private boolean endsLongerTag(Split split) {
        String suffix = "." + split.tag.toLowerCase(Locale.ROOT);
        return !split.tag.isEmpty()
                && readableInstances(split.service)
                        .flatMap(state -> state.getInstance().getTagsList().stream())
                        .anyMatch(tag -> tag.toLowerCase(Locale.ROOT).endsWith(suffix));
    }

    private Stream<InstanceState> readableInstances(String service) {
        return names.services(queryName, service).stream()
                .filter(found -> isReadable(found.name()))
                .flatMap(ServiceLookup::serving);
    }

    private boolean isReadable(String service) {
        return permissions.allows(NameRange.of(service));
    }
}
