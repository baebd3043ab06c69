package dev.store.jepsen.cluster;

import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stable endpoints for clients that outlive a node's address. Like a DNS name or a load balancer, each endpoint
 * forwards to the current address of its node.
 */
public final class Fronts implements AutoCloseable {
    private final List<Link> links;
    private final @Nullable Encryption encryption;

    /** Opens one proxy for each of these nodes. */
    public Fronts(List<Node> nodes) {
        this.links = nodes.stream()
                .map(node -> Link.open("127.0.0.1", node::clientAddress))
                .toList();
        this.encryption = Encryption.of(nodes.get(0));
    }

    /** A client builder with all the endpoints, and with TLS if the nodes use it. */
    public StoreClientBuilder client() {
        return Encryption.apply(encryption, StoreClient.builder().endpoints(endpoints()));
    }

    /** The endpoints in the format of {@code STORE_ENDPOINTS}. */
    private String endpoints() {
        return links.stream().map(Link::endpoint).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        links.forEach(Link::close);
    }
}
