package dev.store.bench.soak;

import dev.store.bench.xds.Proxy;
import dev.store.harness.Await;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The xDS workload: proxies that each have a new id and connection, and subscribe to a new service and the crash loop. */
final class XdsActivity implements AutoCloseable {
    private record Connected(Proxy proxy, ManagedChannel channel) {}

    private final Clients clients;
    private final Map<Long, Connected> proxies = new ConcurrentHashMap<>();

    XdsActivity(Clients clients) {
        this.clients = clients;
    }

    Activity activity() {
        return new Activity("xds", 5_000, Activity.turnover(10, this::connect, number -> {
            // The first proxy stays for the whole run.
            if (number > 0) {
                disconnect(number);
            }
        }));
    }

    private void connect(long number) {
        String service = "upstream-" + number;
        clients.store()
                .services()
                .register(StoreActivities.instance(service, number, "127.0.0.1"))
                .join()
                .letGo();
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(
                        clients.cluster().endpoints().get(Clients.node(number)))
                .directExecutor();
        clients.cluster().administrator().apply(builder);
        ManagedChannel channel = builder.build();
        Proxy proxy = new Proxy("proxy-" + number, List.of(service, CrashLoop.SERVICE));
        proxies.put(number, new Connected(proxy, channel));
        proxy.connect(channel);
        Await.until(Clients.TIMEOUT, Duration.ofMillis(2), "the endpoints of " + service, proxy::isComplete);
    }

    private void disconnect(long number) {
        Connected connected = proxies.remove(number);
        if (connected != null) {
            connected.proxy.detach();
            connected.channel.shutdownNow();
        }
    }

    @Override
    public void close() {
        proxies.keySet().forEach(this::disconnect);
    }
}
