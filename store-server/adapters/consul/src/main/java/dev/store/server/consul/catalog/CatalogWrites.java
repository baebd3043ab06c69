package dev.store.server.consul.catalog;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.Instance;
import dev.store.server.consul.model.CatalogNode;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.model.Nodes;
import dev.store.server.consul.model.ServiceDefinitionTranslator;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.ConsulPermissions;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.InstanceIdLookup;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ResolvedService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Handles {@code catalog/register} and {@code catalog/deregister}, with which a caller registers other nodes and their
 * services.
 *
 * <p>A node's details and checks are normally stored in a separate node record. If the caller may write only its
 * service, no node record is written: the details are then stored with the service instance, and the node's checks
 * become checks of the instance. The same holds during a rolling upgrade.
 */
final class CatalogWrites {
    private static final AccessAction WRITE = AccessAction.ACCESS_ACTION_WRITE;
    private static final String COMMON = "Node Address Datacenter Namespace Partition Token WriteRequest";
    private static final Set<String> REGISTER_FIELDS =
            ConsulJson.names(COMMON + " ID TaggedAddresses NodeMeta Service Check Checks SkipNodeUpdate");
    private static final Set<String> DEREGISTER_FIELDS = ConsulJson.names(COMMON + " ServiceID CheckID");
    private static final Pattern NODE_ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final ConsulRegistrar registrar;
    private final InstanceIdLookup lookup;
    private final JsonNode body;
    private final String name;

    private CatalogWrites(ConsulRegistrar registrar, JsonNode body, Set<String> fields) {
        this.registrar = registrar;
        this.lookup = registrar.lookup();
        this.body = body;
        this.name = ConsulJson.text(body, "Node");
        ConsulJson.requireKnown(body, fields);
        registrar.request().requireOwnScope(body);
        registrar.request().requireDatacenter("Datacenter", ConsulJson.text(body, "Datacenter"));
    }

    static CompletableFuture<ConsulResponse> register(ConsulRequest request) {
        JsonNode body = read(request);
        JsonNode service = ConsulJson.objectField(body, "Service");
        CompletableFuture<ConsulPermissions> authorized = ConsulJson.isZero(service)
                ? request.backend().requireSomeService(request)
                : request.backend()
                        .requireService(request, WRITE, ServiceDefinitionTranslator.name(service, "Service"));
        return ConsulRegistrar.run(
                        request, authorized, registrar -> new CatalogWrites(registrar, body, REGISTER_FIELDS).store())
                .thenApply(done -> ConsulResponse.bool(true));
    }

    static CompletableFuture<ConsulResponse> deregister(ConsulRequest request) {
        JsonNode body = read(request);
        return ConsulRegistrar.run(
                        request,
                        request.backend().requireSomeService(request),
                        registrar -> new CatalogWrites(registrar, body, DEREGISTER_FIELDS).remove())
                .thenApply(done -> ConsulResponse.bool(true));
    }

    private static JsonNode read(ConsulRequest request) {
        JsonNode body = ConsulJson.read(request.body());
        if (ConsulJson.text(body, "Node").isEmpty()) {
            throw ConsulException.badRequest("Must provide node");
        }
        return body;
    }

    /** Builds all edits before it writes one, so that a malformed request changes nothing. */
    private CompletableFuture<?> store() {
        CatalogNode present = lookup.node(name);
        CatalogNode node = wantedNode(present);
        boolean mayRecord = lookup.permissions().mayWriteNodes();
        InstanceEdit service = serviceEdit(node, mayRecord);
        String serviceId = service == null ? "" : service.instance().getId();
        Map<String, InstanceEdit> edits = new LinkedHashMap<>();
        if (service != null) {
            edits.put(serviceId, service);
        }
        ResolvedInstance record = lookup.record(name);
        InstanceEdit ofNode = InstanceEdit.replacing(
                ConsulRegistrar.recordOf(node), Stream.ofNullable(record).toList());
        Map<String, InstanceEdit> owners = new LinkedHashMap<>();
        for (CatalogCheck check : CatalogCheck.all(body, name, serviceId)) {
            registrar.request().requireOwnScope(check.json());
            String id = check.serviceId().isEmpty() && !mayRecord ? serviceId : check.serviceId();
            InstanceEdit owner = id.isEmpty() ? ofNode : edits.computeIfAbsent(id, this::existingService);
            check.addTo(owner);
            owners.put(check.id(), owner);
        }
        boolean changed = present == null
                || !node.address().equals(present.address())
                || !node.details().equals(present.details());
        boolean writesNode =
                owners.containsValue(ofNode) || (record == null ? mayRecord || (service == null && changed) : changed);
        List<InstanceEdit> writes = new ArrayList<>(edits.values());
        if (writesNode) {
            addressUpdates(node, edits.keySet()).forEach(writes::add);
            writes.add(0, ofNode);
        }
        return ConsulRegistrar.inSequence(writes, registrar::write)
                .thenCompose(done -> ConsulRegistrar.inSequence(
                        owners.entrySet(),
                        owner -> registrar.removeCheckElsewhere(
                                name, owner.getKey(), owner.getValue().instance())))
                .thenCompose(done -> ConsulRegistrar.inSequence(
                        writesNode && changed ? formerNames(node) : List.of(), this::removeNode));
    }

    private CatalogNode wantedNode(@Nullable CatalogNode present) {
        String id = ConsulJson.text(body, "ID");
        if (!id.isEmpty() && !NODE_ID.matcher(id).matches()) {
            throw ConsulException.badRequest(
                    "Bad node ID: ID is " + ConsulJson.quoteForError(id) + " (expected: a UUID)");
        }
        if (present != null && ConsulJson.flag(body, "SkipNodeUpdate")) {
            return present;
        }
        String address = ConsulJson.text(body, "Address");
        if (address.isEmpty() && ConsulJson.flag(body, "SkipNodeUpdate")) {
            // Consul creates the node without an address, but the registry needs one.
            address = ConsulJson.text(ConsulJson.objectField(body, "Service"), "Address");
        }
        if (address.isEmpty()) {
            throw ConsulException.badRequest(
                    "Must provide Address, unless SkipNodeUpdate is set and the node exists or the service has an address");
        }
        if (present != null
                && !id.isEmpty()
                && !present.id().isEmpty()
                && !present.id().equals(id)
                && isAlive(present)) {
            throw new ConsulException(
                    500, "Node name " + ConsulJson.quoteForError(name) + " is reserved by node " + present.id());
        }
        ObjectNode details = ConsulJson.object();
        if (!id.isEmpty()) {
            details.put("ID", id);
        }
        addStrings(details, "TaggedAddresses", "TaggedAddresses");
        addStrings(details, "Meta", "NodeMeta");
        return new CatalogNode(
                name,
                address,
                details.isEmpty() ? MissingNode.getInstance() : details,
                present != null && present.agent() && (present.record() != null || hasAgent()),
                null,
                0);
    }

    /**
     * Whether the node has an agent. Instances stored by an earlier release do not record which route registered them.
     */
    private boolean hasAgent() {
        return name.equals(lookup.host())
                || lookup.on(name).stream()
                        .anyMatch(
                                known -> StoredFields.source(known.registered()).equals(StoredFields.AGENT));
    }

    private boolean isAlive(CatalogNode node) {
        return (node.record() != null || hasAgent())
                && node.checks().stream()
                        .anyMatch(check -> ConsulCheckJson.id(check).equals(Nodes.CHECK)
                                && !check.path("Status").asString().equals("critical"));
    }

    private void addStrings(ObjectNode details, String stored, String field) {
        if (!ConsulJson.field(body, field).isMissingNode()) {
            details.set(stored, ConsulJson.object(new TreeMap<>(ConsulJson.strings(body, field))));
        }
    }

    private @Nullable InstanceEdit serviceEdit(CatalogNode node, boolean mayRecord) {
        JsonNode service = ConsulJson.objectField(body, "Service");
        if (ConsulJson.isZero(service)) {
            return null;
        }
        registrar.request().requireOwnScope(service);
        Instance.Builder definition = ServiceDefinitionTranslator.ofCatalog(service, name, node.address()).toBuilder();
        if (mayRecord || lookup.record(name) != null) {
            definition.removeAdapterFields(Instances.CONSUL_NODE_ADDRESS);
        } else if (!node.details().isMissingNode()) {
            definition.putAdapterFields(StoredFields.NODE, node.details().toString());
        }
        return InstanceEdit.replacing(definition.build(), lookup.catalogPredecessors(definition.build()));
    }

    private InstanceEdit existingService(String id) {
        return InstanceEdit.of(withId(id).stream()
                .findFirst()
                .orElseThrow(() -> ConsulException.badRequest("Missing service registration: ServiceID "
                        + ConsulJson.quoteForError(id) + " is not on node " + ConsulJson.quoteForError(name))));
    }

    /**
     * The instances with an id on the node. If several teams use the same id there, those that the caller may write are
     * preferred.
     */
    private List<ResolvedInstance> withId(String id) {
        return preferWritable(lookup.on(name).stream()
                .filter(known -> known.registered().getId().equalsIgnoreCase(id))
                .toList());
    }

    private List<ResolvedInstance> preferWritable(List<ResolvedInstance> found) {
        List<ResolvedInstance> own = found.stream().filter(lookup::mayWrite).toList();
        return own.isEmpty() ? found : own;
    }

    /** Edits for the other instances that use the node's address, if that has changed. */
    private Stream<InstanceEdit> addressUpdates(CatalogNode node, Set<String> except) {
        return lookup.on(name).stream()
                .filter(known -> !Instances.hasOwnAddress(known.registered())
                        && !known.registered().getAddress().equals(node.address())
                        && StoredFields.source(known.registered()).equals(StoredFields.CATALOG)
                        && !except.contains(known.registered().getId())
                        && lookup.mayWrite(known))
                .map(known -> {
                    InstanceEdit edit = InstanceEdit.of(known);
                    edit.setAddress(node.address());
                    return edit;
                });
    }

    /** A node that is registered under a new name with the same id has been renamed. Consul removes the old one with its services. */
    private List<String> formerNames(CatalogNode node) {
        ResolvedService nodes = lookup.services().nodes(lookup.namespace());
        if (nodes == null || !node.details().has("ID")) {
            return List.of();
        }
        return nodes.instances().stream()
                .filter(state -> state.getInstance()
                        .getAdapterFieldsOrDefault(StoredFields.NODE, "")
                        .contains(node.id()))
                .map(CatalogNode::of)
                .filter(other -> other.id().equals(node.id()) && !other.name().equalsIgnoreCase(name))
                .map(CatalogNode::name)
                .toList();
    }

    private CompletableFuture<?> remove() {
        String service = ConsulJson.text(body, "ServiceID");
        String check = ConsulJson.text(body, "CheckID");
        if (!service.isEmpty()) {
            return ConsulRegistrar.inSequence(withId(service), registrar::deregister);
        }
        if (check.isEmpty()) {
            return removeNode(name);
        }
        List<ResolvedInstance> owners = Stream.concat(Stream.ofNullable(lookup.record(name)), lookup.on(name).stream())
                .filter(known -> ConsulCheckJson.of(known.state()).stream()
                        .anyMatch(shown -> ConsulCheckJson.id(shown).equalsIgnoreCase(check)))
                .toList();
        return ConsulRegistrar.inSequence(preferWritable(owners), owner -> registrar.removeCheck(owner, check));
    }

    /** Deletes the node record last, so that no instance is served without the checks of its node. */
    private CompletableFuture<?> removeNode(String node) {
        List<ResolvedInstance> instances = lookup.on(node);
        ResolvedInstance record = lookup.record(node);
        boolean withRecord = record != null && (instances.isEmpty() || lookup.mayWrite(record));
        return ConsulRegistrar.inSequence(instances, registrar::deregister)
                .thenCompose(done -> ConsulRegistrar.inSequence(
                        Stream.ofNullable(withRecord ? record : null).toList(), registrar::deregister));
    }
}
