package dev.store.cli.snapshots;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.ExportedMessages;
import dev.store.cli.command.RestorePlan;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.snapshots.PlanListing.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The plan that restores service policies, and persistent instances with their operators' settings and the records of their nodes. */
final class ServiceRestore implements RestorePlan {

    /** The reserved service whose instances are the records of nodes. */
    private static final String NODES = "/nodes";

    private static final ReadOptions LINEARIZABLE = ReadOptions.newBuilder()
            .setConsistency(ReadConsistency.READ_CONSISTENCY_LINEARIZABLE)
            .build();

    private final BlockingClient client;
    private final String namespace;
    private final boolean prune;
    private final boolean hasSource;
    private final PlanListing listing;
    private final List<Change> changes = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();

    /** A service in the cluster or in the backup. */
    private static final class Service {
        final Map<InstanceRef, InstanceState> instances = new LinkedHashMap<>();
        Optional<ServicePolicy> policy = Optional.empty();

        void add(InstanceState state) {
            instances.put(InstanceChange.ref(state), state);
        }

        InstanceState get(InstanceRef ref) {
            return instances.getOrDefault(ref, InstanceChange.ABSENT);
        }
    }

    /** The writes of one service, with its policy before and after them. */
    private record Change(
            String service,
            Optional<ServicePolicy> before,
            Optional<ServicePolicy> after,
            List<InstanceChange> instances) {}

    /** Fails unless the caller may read the services. Returns the cluster's id. */
    static long probe(BlockingClient client, String namespace, List<String> names) {
        ResponseHeader header = names.isEmpty()
                ? client.unary(
                                DiscoveryGrpc.getListServicesMethod(),
                                list(namespace).setLimit(1).build())
                        .getHeader()
                : client.unary(
                                DiscoveryGrpc.getResolveMethod(),
                                resolve(namespace, names.get(0)).setLimit(1).build())
                        .getHeader();
        return header.getClusterId();
    }

    /**
     * Compares the services.
     *
     * @param names empty for all services
     * @param exported the directory with the files of the server's {@code ServiceExport}
     */
    ServiceRestore(CallCommand command, BlockingClient client, List<String> names, Path exported, boolean prune)
            throws IOException {
        this.client = client;
        this.namespace = command.namespace();
        this.prune = prune;
        this.listing = new PlanListing(command, "services");
        // Nodes come first, because their checks and drains apply to the instances.
        Map<String, Service> wanted = new TreeMap<>(
                Comparator.comparing((String name) -> !name.equals(NODES)).thenComparing(Comparator.naturalOrder()));
        Function<String, Service> service = name -> wanted.computeIfAbsent(name, absent -> new Service());
        for (InstanceState state : ExportedMessages.read(exported.resolve("instances"), InstanceState.parser())) {
            if (!InstanceChange.isMaintained(state)) {
                service.apply(state.getInstance().getService()).add(state);
            }
        }
        for (ServiceSummary summary : ExportedMessages.read(exported.resolve("policies"), ServiceSummary.parser())) {
            service.apply(summary.getService()).policy = Optional.of(summary.getPolicy());
        }
        this.hasSource = !wanted.isEmpty() && wanted.keySet().containsAll(names);
        if (names.isEmpty() && prune) {
            presentNames().forEach(name -> wanted.putIfAbsent(name, new Service()));
        }
        wanted.forEach((name, saved) -> {
            Service present;
            try {
                present = read(name);
            } catch (StoreException e) {
                if (!name.equals(NODES) || e.code() != ErrorCode.PERMISSION_DENIED) {
                    throw e;
                }
                leftOut.add("the records of the instances' nodes: " + e.getMessage());
                return;
            }
            if (name.equals(NODES) && !names.contains(NODES)) {
                // Other instances depend on a node. So none is deleted, and named services only get their missing ones
                // back.
                if (!names.isEmpty()) {
                    saved.instances.keySet().removeAll(present.instances.keySet());
                }
                present.instances.keySet().retainAll(saved.instances.keySet());
            }
            compare(name, present, saved);
        });
    }

    private static ListServicesRequest.Builder list(String namespace) {
        return ListServicesRequest.newBuilder().setNamespace(namespace).setRead(LINEARIZABLE);
    }

    private static ResolveRequest.Builder resolve(String namespace, String service) {
        return ResolveRequest.newBuilder()
                .setNamespace(namespace)
                .setRead(LINEARIZABLE)
                .setService(service)
                .setEvery(true)
                .setLimit(Limits.PAGE_ENTRIES);
    }

    private List<String> presentNames() {
        List<String> names = new ArrayList<>();
        ListServicesRequest.Builder request = list(namespace);
        ListServicesResponse page;
        do {
            page = client.unary(DiscoveryGrpc.getListServicesMethod(), request.build());
            for (ServiceSummary summary : page.getServicesList()) {
                names.add(summary.getService());
                request.setAfter(summary.getService());
            }
        } while (page.getMore());
        return names;
    }

    private Service read(String name) {
        Service service = new Service();
        ResolveRequest.Builder request = resolve(namespace, name);
        ResolveResponse page;
        do {
            page = client.unary(DiscoveryGrpc.getResolveMethod(), request.build());
            for (InstanceState state : page.getInstancesList()) {
                service.add(state);
                request.setAfter(InstanceChange.ref(state));
            }
        } while (page.getMore());
        service.policy = page.hasPolicy() ? Optional.of(page.getPolicy()) : Optional.empty();
        return service;
    }

    private void compare(String name, Service present, Service wanted) {
        Optional<ServicePolicy> policy = planPolicy(name, present.policy, wanted.policy);
        List<InstanceChange> instances = new ArrayList<>();
        // Removals come last, so that callers always find an instance.
        Set<InstanceRef> refs = new LinkedHashSet<>(wanted.instances.keySet());
        refs.addAll(present.instances.keySet());
        for (InstanceRef ref : refs) {
            InstanceChange change = new InstanceChange(present.get(ref), wanted.get(ref));
            if (plan(change)) {
                instances.add(change);
            }
        }
        if (!instances.isEmpty() || !policy.equals(present.policy)) {
            changes.add(new Change(name, present.policy, policy, instances));
        }
    }

    /** Returns the policy that the service will have. */
    private Optional<ServicePolicy> planPolicy(
            String name, Optional<ServicePolicy> present, Optional<ServicePolicy> wanted) {
        if (present.equals(wanted)) {
            present.ifPresent(same -> listing.addUnchanged());
        } else if (present.isEmpty()) {
            listing.add(Action.CREATE, "policy", name, List.of());
        } else if (wanted.isPresent()) {
            listing.add(Action.UPDATE, "policy", name, PlanListing.differingFields(present.get(), wanted.get()));
        } else if (prune) {
            listing.add(Action.DELETE, "policy", name, List.of());
        } else {
            listing.addKept();
            return present;
        }
        return wanted;
    }

    /** Returns whether the instance needs a write. */
    private boolean plan(InstanceChange change) {
        boolean saved = change.wanted().hasInstance();
        if (InstanceChange.isMaintained(change.present())) {
            if (saved) {
                leftOut.add("instance " + change.name() + ": a running program has registered it since");
            }
            return false;
        }
        if (!saved && !prune) {
            listing.addKept();
            return false;
        }
        if (!saved || !change.present().hasInstance()) {
            listing.add(saved ? Action.CREATE : Action.DELETE, "instance", change.name(), List.of());
            return true;
        }
        List<String> fields = change.differences();
        if (fields.isEmpty()) {
            listing.addUnchanged();
            return false;
        }
        listing.add(Action.UPDATE, "instance", change.name(), fields);
        return true;
    }

    @Override
    public boolean hasSource() {
        return hasSource;
    }

    @Override
    public boolean isEmpty() {
        return changes.isEmpty();
    }

    @Override
    public List<String> leftOut() {
        return leftOut;
    }

    @Override
    public void show(Json document) throws IOException {
        listing.show(document);
    }

    @Override
    public void write(Json document) throws IOException {
        RestoreWriter writer = new RestoreWriter(client, "Instances and policies");
        for (Change change : changes) {
            requireCurrent(change, writer);
            if (!change.after.equals(change.before)) {
                SetPolicyRequest.Builder request =
                        SetPolicyRequest.newBuilder().setNamespace(namespace).setService(change.service);
                change.after.ifPresent(request::setPolicy);
                writer.send(
                        DiscoveryGrpc.getSetPolicyMethod(),
                        id -> request.setOperation(id).build());
                writer.count(1);
            }
            writeInstances(change, writer);
        }
        listing.showWritten(document, writer.written());
    }

    /** An instance that was valid then may be refused now, for example for its active check. That must not block the others. */
    private void writeInstances(Change change, RestoreWriter writer) {
        boolean refused = false;
        for (InstanceChange instance : change.instances) {
            if (refused && !instance.wanted().hasInstance()) {
                leftOut.add("the removal of " + instance.name() + ": another instance of its service was refused");
                continue;
            }
            try {
                instance.write(writer, namespace);
                writer.count(1);
            } catch (LocalFailure e) {
                // A team may own a service, but not the nodes that it shares with others.
                if (e.exitCode() != ExitCode.USAGE
                        && !(e.exitCode() == ExitCode.DENIED && change.service.equals(NODES))) {
                    throw e;
                }
                refused = true;
                leftOut.add("instance " + instance.name() + ": " + e.getMessage());
            }
        }
    }

    /** A policy and a removal take no condition, so the service is read again just before its writes. */
    private void requireCurrent(Change change, RestoreWriter writer) {
        Service now = read(change.service);
        if (!now.policy.equals(change.before)) {
            throw writer.conflict("the policy of " + change.service);
        }
        for (InstanceChange instance : change.instances) {
            if (now.get(instance.ref()).getModRevision() != instance.present().getModRevision()) {
                throw writer.conflict("instance " + instance.name());
            }
        }
    }
}
