package dev.store.server.consul.kv;

import dev.store.server.consul.model.CatalogNode;
import dev.store.server.consul.model.ConsulCheckJson;
import dev.store.server.consul.model.ConsulInstanceJson;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.request.ConsulBackend;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ServiceDirectory;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A transaction operation that reads a node, a service or a check.
 *
 * @param position its position in the transaction, from 0
 * @param kind {@code Node}, {@code Service} or {@code Check}
 * @param id the id of the service or check; for a node, its id if the client gave one
 */
record CatalogGet(int position, String kind, String node, String id) {
    private static final String NODE = "Node";
    private static final String SERVICE = "Service";
    private static final String CHECK = "Check";

    /** Parses an operation that is not a KV operation. Fails unless its verb is {@code get}. */
    static CatalogGet parse(ConsulRequest request, int position, JsonNode op) {
        String kind = Stream.of(NODE, SERVICE, CHECK)
                .filter(name -> !ConsulJson.field(op, name).isMissingNode())
                .findFirst()
                .orElseThrow(() -> ConsulJson.typeError("operation " + position, op, "KV, Node, Service or Check"));
        JsonNode outer = ConsulJson.objectField(op, kind);
        String verb = ConsulJson.text(outer, "Verb");
        if (!verb.equals("get")) {
            throw ConsulException.badRequest(kind + ".Verb: " + ConsulJson.quoteForError(verb)
                    + " is not offered in a transaction; use /v1/catalog/register or /v1/catalog/deregister");
        }
        JsonNode inner = ConsulJson.objectField(outer, kind);
        request.requireOwnScope(inner);
        return new CatalogGet(
                position,
                kind,
                ConsulJson.text(kind.equals(SERVICE) ? outer : inner, NODE),
                ConsulJson.text(inner, kind.equals(CHECK) ? "CheckID" : "ID"));
    }

    /** The result, from this member's view. The caller must be allowed to read all services. */
    Optional<ObjectNode> find(ConsulRequest request) {
        ServiceDirectory services = request.backend().services();
        String namespace = ConsulBackend.namespace(request);
        List<ResolvedInstance> instances = services.onHost(namespace, node);
        Stream<CatalogNode> named = Stream.concat(
                Stream.ofNullable(CatalogNode.find(services, namespace, node, service -> true)),
                node.equals(request.callerAddress()) ? Stream.of(CatalogNode.ofHost(node)) : Stream.empty());
        Stream<ObjectNode> found = switch (kind) {
            case NODE ->
                (id.isEmpty() ? named : withId(named, services, namespace))
                        .map(each -> each.json(request.datacenter()));
            case SERVICE ->
                instances.stream()
                        .filter(known -> known.registered().getId().equalsIgnoreCase(id))
                        .map(known -> new ConsulInstanceJson(known.state(), request.datacenter())
                                .service()
                                .without("Datacenter"));
            default ->
                Stream.concat(
                                named.limit(1).flatMap(known -> known.checks().stream()),
                                instances.stream().flatMap(known -> ConsulCheckJson.of(known.state()).stream()))
                        .filter(check -> ConsulCheckJson.id(check).equalsIgnoreCase(id))
                        .map(check -> check.path("ServiceTags").isEmpty() ? check.putNull("ServiceTags") : check);
        };
        return found.findFirst().map(json -> ConsulJson.object().set(kind, json));
    }

    /** Consul's error text for the case that nothing is found. */
    String notFoundMessage() {
        String what = kind.equals(NODE)
                ? ""
                : (kind.equals(SERVICE) ? "service " : "check ") + ConsulJson.quoteForError(id) + " on ";
        return what + "node " + ConsulJson.quoteForError(node) + " doesn't exist";
    }

    private Stream<CatalogNode> withId(Stream<CatalogNode> named, ServiceDirectory services, String namespace) {
        Stream<CatalogNode> registered = Stream.ofNullable(services.nodes(namespace))
                .flatMap(nodes -> nodes.instances().stream())
                .map(CatalogNode::of);
        return Stream.concat(named, registered).filter(known -> known.id().equalsIgnoreCase(id));
    }
}
