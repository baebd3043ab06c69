package dev.store.kubernetes;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServicePolicy;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Syncs Kubernetes Services to Store. The key is the name in Store. Instances are persistent, because instances with
 * heartbeats would expire whenever the sync is down.
 */
final class ServiceImporter implements Reconciler {
    private static final int CONCURRENT_WRITES = 32;
    private static final String INVALID = "invalid";

    private final SyncContext context;
    private final ObjectCache<Service> services;
    private final ObjectCache<EndpointSlice> slices;
    private final ServiceChanges changes;
    private final Function<String, List<Service>> servicesByStoreName;
    private final Function<String, List<Service>> servicesByValidity;
    private final LastValidSettings lastValid = new LastValidSettings();
    private final ServiceCaches caches;
    private final RelatedCaches related;
    private volatile Consumer<String> listener = name -> {};

    ServiceImporter(SyncContext context, ServiceCaches caches, ServiceChanges changes) {
        this.context = context;
        this.caches = caches;
        this.services = caches.services();
        this.slices = caches.slices();
        this.changes = changes;
        servicesByStoreName = services.index("store-name", InstanceMapping::storeName);
        servicesByValidity = services.index("validity", service -> isInvalid(service) ? INVALID : "");
        related = new RelatedCaches(context.kubernetes(), name -> listener.accept(name));
    }

    @Override
    public void watch(Consumer<String> changed) {
        listener = changed;
        services.onChange(InstanceMapping::storeName, changed);
        services.onChange(this::nameInUse, changed);
        slices.onChange(
                slice -> caches.importedService(slice).map(this::nameInUse).orElse(""), changed);
        changes.onChange(name -> {
            if (changes.imported().contains(name)) {
                changed.accept(name);
            }
        });
    }

    @Override
    public boolean listed() {
        return services.listed() && slices.listed() && changes.listed();
    }

    @Override
    public Set<String> keys() {
        lastValid.retain(services.keys(InstanceMapping::idPrefix)::contains);
        Set<String> keys = services.keys(InstanceMapping::storeName);
        keys.addAll(changes.imported());
        return keys;
    }

    @Override
    public void reconcile(String name, Problems problems) {
        ResolveResponse current = context.store().service(name);
        List<Service> sources = sources(name, current);
        related.releaseUnused(name, sources);
        Set<String> undecided = new HashSet<>();
        Map<String, InstanceMapping.Imported> desired = desired(name, sources, undecided, problems);
        Map<String, InstanceState> existing = new HashMap<>();
        List<Instance> obsolete = new ArrayList<>();
        for (InstanceState state : current.getInstancesList()) {
            Instance instance = state.getInstance();
            if (instance.getNode().equals(context.ownership().cluster())) {
                existing.put(instance.getId(), state);
            }
            if (!desired.containsKey(instance.getId())
                    && undecided.stream().noneMatch(instance.getId()::startsWith)
                    && isRemovable(instance, problems)) {
                obsolete.add(instance);
            }
        }
        if (!desired.isEmpty() && needsPolicy(current)) {
            writeAll(List.of(current.getPolicy()), policy -> disableProtection(name, policy), problems);
        }
        writeAll(
                List.copyOf(desired.values()),
                wanted -> register(wanted, existing.get(wanted.instance().getId()), problems),
                problems);
        if (!obsolete.isEmpty() && (!sources.isEmpty() || context.mayRemove(problems))) {
            writeAll(obsolete, this::deregister, problems);
            if (desired.isEmpty()
                    && obsolete.size() == current.getInstancesCount()
                    && current.getPolicy()
                            .equals(ServicePolicy.newBuilder()
                                    .setProtectPercent(0)
                                    .build())) {
                writeAll(List.of(name), this::clearPolicy, problems);
            }
        }
    }

    private static boolean isInvalid(Service service) {
        return !InstanceMapping.storeName(service).isEmpty()
                && new ImportSettings(service).mistake().isPresent();
    }

    /** The Store service that has the instances of a Service. */
    private String nameInUse(Service service) {
        return InstanceMapping.storeName(
                isInvalid(service) ? lastValid.of(service).orElse(service) : service);
    }

    /** The Services whose annotations ask for a name, or did so when they were last valid; the oldest first. */
    private List<Service> sources(String name, ResolveResponse current) {
        current.getInstancesList().stream()
                .map(InstanceState::getInstance)
                .filter(context.ownership()::owns)
                .forEach(lastValid::recover);
        List<Service> sources = new ArrayList<>(servicesByStoreName.apply(name));
        servicesByValidity.apply(INVALID).stream()
                .filter(service -> !InstanceMapping.storeName(service).equals(name)
                        && nameInUse(service).equals(name))
                .forEach(sources::add);
        sources.sort(
                Comparator.comparing((Service service) -> service.getMetadata().getCreationTimestamp())
                        .thenComparing(InstanceMapping::idPrefix));
        return sources;
    }

    /**
     * Services share a name only by annotation. If default names collide, as for a-b/c and b/c-a, the oldest wins.
     *
     * @param undecided receives the id prefixes of the Services whose instances are not known yet
     */
    private Map<String, InstanceMapping.Imported> desired(
            String name, List<Service> sources, Set<String> undecided, Problems problems) {
        Map<String, InstanceMapping.Imported> desired = new TreeMap<>();
        boolean defaultNameTaken = false;
        for (Service source : sources) {
            problems.about(source);
            Labels.warnOfIgnored(source, problems);
            Optional<String> mistake = new ImportSettings(source).mistake();
            mistake.ifPresent(text -> problems.add("InvalidSetting", text));
            Service service = mistake.isEmpty()
                    ? source
                    : substitute(name, source, problems).orElse(null);
            if (service == null) {
                continue;
            }
            boolean defaultName = Labels.annotation(service, Labels.SERVICE).isEmpty();
            if (defaultName && defaultNameTaken) {
                problems.add("NameConflict", "another Service has the same name in Store; set " + Labels.SERVICE);
                continue;
            }
            defaultNameTaken |= defaultName;
            instancesOf(service, problems)
                    .or(() -> lastValidIn(name, source).flatMap(previous -> instancesOf(previous, problems)))
                    .ifPresentOrElse(desired::putAll, () -> undecided.add(InstanceMapping.idPrefix(source)));
        }
        return desired;
    }

    /** An invalid Service with its last valid annotations or, if none are known, without the invalid ones. */
    private Optional<Service> substitute(String name, Service invalid, Problems problems) {
        if (lastValid.of(invalid).isPresent()) {
            return lastValidIn(name, invalid);
        }
        Optional<Service> reduced = new ImportSettings(invalid).withoutInvalid();
        reduced.ifPresent(service -> problems.warn(
                "AnnotationIgnored",
                "no earlier valid value is known, so the Service is imported without "
                        + String.join(
                                ", ",
                                Sets.difference(
                                        invalid.getMetadata().getAnnotations().keySet(),
                                        service.getMetadata().getAnnotations().keySet())),
                ""));
        return reduced;
    }

    /** A Service with its last valid annotations, if they put it into this Store service. */
    private Optional<Service> lastValidIn(String name, Service service) {
        return lastValid
                .of(service)
                .filter(last -> InstanceMapping.storeName(last).equals(name));
    }

    /** Empty while the objects that the Service's annotations need are not listed. */
    private Optional<Map<String, InstanceMapping.Imported>> instancesOf(Service service, Problems problems) {
        return related.of(service, problems).map(objects -> {
            lastValid.remember(service);
            return InstanceMapping.map(
                    service,
                    caches.slicesOf(service),
                    objects,
                    context.ownership().cluster(),
                    problems);
        });
    }

    /** An instance stays if its namespace is not watched, or while its Service has invalid settings and no known valid ones. */
    private boolean isRemovable(Instance instance, Problems problems) {
        List<String> id = Splitter.on('/').splitToList(instance.getId());
        String watched = context.options().kubeNamespace;
        if (!context.ownership().owns(instance) || id.size() < 3 || (watched != null && !watched.equals(id.get(0)))) {
            return false;
        }
        String key = id.get(0) + "/" + id.get(1);
        Service service = services.get(key);
        if (service != null && isInvalid(service) && lastValid.of(service).isEmpty()) {
            problems.add("RemovalDeferred", "the instances of " + key + " stay until its settings are valid");
            return false;
        }
        return true;
    }

    /** Protection would return unready pods. An explicit threshold, or a service with other instances, is left alone. */
    private static boolean needsPolicy(ResolveResponse service) {
        return !service.getPolicy().hasProtectPercent()
                && service.getInstancesList().stream()
                        .allMatch(state -> state.getInstance().containsMetadata(Ownership.CLUSTER_METADATA));
    }

    /** A service with a policy would never expire. */
    private CompletableFuture<?> clearPolicy(String name) {
        return context.writes()
                .toStore("clear the policy of " + name, () -> context.store().clearPolicy(name));
    }

    private CompletableFuture<?> disableProtection(String name, ServicePolicy policy) {
        return context.writes()
                .toStore(
                        "disable the protection threshold of " + name,
                        () -> context.store().setPolicy(name, policy.toBuilder().setProtectPercent(0)));
    }

    private CompletableFuture<?> register(
            InstanceMapping.Imported wanted, @Nullable InstanceState current, Problems problems) {
        Instance instance = wanted.instance();
        if (current != null && !context.ownership().owns(current.getInstance())) {
            problems.add("NotOwned", "the instance " + instance.getId() + " was not registered by this sync");
            return CompletableFuture.completedFuture(current);
        }
        if (current != null && matches(current, wanted)) {
            return CompletableFuture.completedFuture(current);
        }
        var request = RegisterRequest.newBuilder()
                .setInstance(instance)
                .setRegistration(context.ownership().syncName())
                .setUpdate(true)
                .setIfModRevision(current == null ? 0 : current.getModRevision())
                .addResults(
                        CheckState.newBuilder().setName(InstanceMapping.CHECK).setStatus(wanted.status()));
        return context.writes()
                .toStore(
                        "register " + instance.getService() + " " + instance.getId(),
                        () -> context.store().register(request));
    }

    /**
     * Ignores what a node record or an operator sets. An operator's value hides the registered one, which is compared again
     * when the operator withdraws it.
     */
    private static boolean matches(InstanceState current, InstanceMapping.Imported wanted) {
        Instance.Builder registered = current.getInstance().toBuilder();
        if (current.getOverride().getDraining()) {
            registered.setDraining(wanted.instance().getDraining());
            registered.removeMetadata(InstanceMapping.DRAIN_REASON);
        } else if (current.getDrainedByNode()) {
            registered.clearDraining();
        }
        if (current.getOverride().getWeight() != 0) {
            registered.setWeight(wanted.instance().getWeight());
        }
        return registered.build().equals(wanted.instance())
                && current.getChecksList().stream()
                        .anyMatch(check ->
                                check.getName().equals(InstanceMapping.CHECK) && check.getStatus() == wanted.status());
    }

    private CompletableFuture<?> deregister(Instance instance) {
        var ref = InstanceRef.newBuilder()
                .setService(instance.getService())
                .setNode(instance.getNode())
                .setId(instance.getId())
                .setRegistration(context.ownership().syncName());
        return context.writes()
                .toStore(
                        "deregister " + instance.getService() + " " + instance.getId(),
                        () -> context.store().deregister(ref));
    }

    /** Writes concurrently. A write that Store rejects, for example over a quota, does not stop the others. */
    private static <T> void writeAll(List<T> items, Function<T, CompletableFuture<?>> write, Problems problems) {
        for (List<T> batch : Lists.partition(items, CONCURRENT_WRITES)) {
            for (CompletableFuture<?> call : batch.stream().map(write).toList()) {
                try {
                    StoreCalls.await(call);
                } catch (StoreException e) {
                    if (e.code().retryable() || e.code() == ErrorCode.VERSION_CONFLICT) {
                        throw e;
                    }
                    problems.add("Rejected", "Store rejected a write: " + e.getMessage());
                }
            }
        }
    }

    @Override
    public void close() {
        related.close();
    }
}
