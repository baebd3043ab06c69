package dev.store.harness;

import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stable endpoints for clients that outlive a node's address. Like a DNS name or a load balancer, each endpoint
 * forwards to the current address of its node.
 */
public final class StableEndpoints implements AutoCloseable {
    private final List<FaultProxy> links;
    private final @Nullable TlsConfig tls;

    /** Opens one proxy for each of these nodes. */
    public StableEndpoints(List<Node> nodes) {
        this.links = nodes.stream()
                .map(node -> FaultProxy.open("127.0.0.1", node::clientAddress))
                .toList();
        this.tls = TlsConfig.of(nodes.get(0));
    }

    /** A client builder with all the endpoints, and with TLS if the nodes use it. */
    public StoreClientBuilder client() {
        return TlsConfig.apply(tls, StoreClient.builder().endpoints(endpoints()));
    }

    /** Resets the connections to a random endpoint. */
    public void reset(Random random) {
        links.get(random.nextInt(links.size())).reset();
    }

    /** The endpoints in the format of {@code STORE_ENDPOINTS}. */
    private String endpoints() {
        return links.stream().map(FaultProxy::endpoint).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        links.forEach(FaultProxy::close);
    }
}
