package dev.store.bench.interfaces;

import dev.store.bench.load.DnsClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Sends steps of the form {@code TYPE NAME} as DNS queries. A response must have an answer. */
final class DnsTransport implements Transport {
    private static final Map<String, Integer> TYPES = Map.of("A", DnsClient.A, "SRV", DnsClient.SRV);

    private final List<DnsClient> sockets;
    private final String domain;

    /** @param servers the address of each node */
    DnsTransport(IntFunction<InetSocketAddress> servers, int clients, String domain) {
        this.domain = domain;
        this.sockets = IntStream.range(0, clients)
                .mapToObj(client -> new DnsClient(servers.apply(client % Testbed.NODES)))
                .toList();
    }

    @Override
    public CompletableFuture<Reply> send(int client, Script.Step step) {
        return Transport.blocking(() -> {
            int bytes = sockets.get(client)
                    .query(step.path() + "." + domain, Objects.requireNonNull(TYPES.get(step.method())));
            if (bytes == 0) {
                throw new IOException(step.path() + ": no answer");
            }
            return Reply.of(bytes);
        });
    }

    @Override
    public void close() {
        sockets.forEach(DnsClient::close);
    }
}
