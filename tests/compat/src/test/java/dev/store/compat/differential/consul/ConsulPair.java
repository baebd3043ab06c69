package dev.store.compat.differential.consul;

import com.google.gson.JsonElement;
import dev.store.compat.differential.Comparison;
import dev.store.harness.Cluster;
import java.util.Map;
import java.util.function.UnaryOperator;

/** A Store node and a real Consul server, which get the same requests. Start one pair for each test class. */
public final class ConsulPair implements AutoCloseable {
    private final Cluster cluster;
    private final RealConsul consul;
    private final ConsulHttp store;

    private ConsulPair(Cluster cluster, RealConsul consul) {
        this.cluster = cluster;
        this.consul = consul;
        this.store = new ConsulHttp(cluster.nodes().get(0).clientEndpoint());
    }

    /** Starts both servers. Consul's node is named {@link RealConsul#LOOPBACK_NODE}. */
    public static ConsulPair start(Map<String, String> storeSettings) {
        Cluster cluster = Cluster.start(1, storeSettings);
        try {
            return new ConsulPair(cluster, RealConsul.start(cluster.directory(), RealConsul.LOOPBACK_NODE));
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    public Cluster cluster() {
        return cluster;
    }

    public RealConsul consul() {
        return consul;
    }

    public ConsulHttp real() {
        return consul.http();
    }

    public ConsulHttp store() {
        return store;
    }

    public Responses get(String path) {
        return send("GET", path, "");
    }

    public Responses put(String path, String body) {
        return send("PUT", path, body);
    }

    /** Sends one request to both servers, for example {@code pair.get("kv/a").same(comparison)}. */
    public Responses send(String method, String path, String body) {
        return new Responses(
                method + " " + path + " " + body, real().send(method, path, body), store.send(method, path, body));
    }

    @Override
    public void close() {
        try (cluster) {
            consul.close();
        }
    }

    /** The responses of both servers to one request, which are compared as {@link ConsulResponse#comparable} prints them. */
    public record Responses(String request, ConsulResponse real, ConsulResponse store) {
        public boolean same(Comparison comparison) {
            return same(comparison, UnaryOperator.identity());
        }

        public boolean same(Comparison comparison, UnaryOperator<JsonElement> normalizer) {
            return comparison.same(step(), real.comparable(normalizer), store.comparable(normalizer));
        }

        /** Requires the difference that {@code differences.txt} lists under this id. */
        public void differs(Comparison comparison, String id) {
            comparison.differs(
                    id, step(), real.comparable(UnaryOperator.identity()), store.comparable(UnaryOperator.identity()));
        }

        private String step() {
            return request
                    + (real.status() >= 400 ? "\n  real error:  " + real.body() : "")
                    + (store.status() >= 400 ? "\n  Store error: " + store.body() : "");
        }
    }
}
