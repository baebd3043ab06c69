package dev.store.harness;

import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stable endpoints for clients that outlive a node's address. Like a DNS name or a load balancer, each endpoint
 * forwards to the current address of its node.
 */
public final class StableEndpoints implements AutoCloseable {
    private final List<FaultProxy> links;
    private final @Nullable TlsConfig tls;

    /** Opens one proxy for the client port of each of these nodes. */
    public StableEndpoints(List<Node> nodes) {
        this(nodes, Node::clientAddress);
    }

    private StableEndpoints(List<Node> nodes, Function<Node, InetSocketAddress> port) {
        this.links = nodes.stream()
                .map(node -> FaultProxy.open("127.0.0.1", () -> port.apply(node)))
                .toList();
        this.tls = TlsConfig.of(nodes.get(0));
    }

    /** Opens one proxy for the ZooKeeper port of each of these nodes. */
    public static StableEndpoints zookeeper(List<Node> nodes) {
        return new StableEndpoints(nodes, Node::zookeeperAddress);
    }

    /** The TLS configuration of the nodes, or null if they have TLS turned off. */
    public @Nullable TlsConfig tls() {
        return tls;
    }

    /** A client builder with all the endpoints, and with TLS if the nodes use it. */
    public StoreClientBuilder client() {
        return TlsConfig.apply(tls, StoreClient.builder().endpoints(String.join(",", endpoints())));
    }

    /** Resets the connections to a random endpoint. */
    public void reset(Random random) {
        links.get(random.nextInt(links.size())).reset();
    }

    /** The proxy of each node. */
    public List<FaultProxy> proxies() {
        return links;
    }

    /** The endpoint of each node, as host:port. */
    public List<String> endpoints() {
        return links.stream().map(FaultProxy::endpoint).toList();
    }

    @Override
    public void close() {
        links.forEach(FaultProxy::close);
    }
}
