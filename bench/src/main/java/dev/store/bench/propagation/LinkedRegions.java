package dev.store.bench.propagation;

import dev.store.api.client.StoreClient;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.RegionDetachRequest;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.RemoveLinkRequest;
import dev.store.api.v1.SetLinkRequest;
import dev.store.bench.load.Connections;
import dev.store.harness.Await;
import dev.store.harness.FaultProxy;
import dev.store.harness.Ports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The clients of two regions, and the link over which the target copies from the source. Only the link is delayed. */
final class LinkedRegions implements AutoCloseable {
    final StoreClient source;
    final StoreClient target;

    private final String sourceName;
    private final Connections operator;
    private final List<FaultProxy> proxies;
    private final Duration roundTrip;

    LinkedRegions(String sourceName, List<String> sourceEndpoints, List<String> targetEndpoints, Duration roundTrip) {
        this.sourceName = sourceName;
        this.roundTrip = roundTrip;
        source = connect(sourceEndpoints);
        target = connect(targetEndpoints);
        operator = new Connections(targetEndpoints, 1, 1);
        proxies = sourceEndpoints.stream().map(LinkedRegions::proxy).toList();
        heal();
    }

    private static StoreClient connect(List<String> endpoints) {
        return StoreClient.builder()
                .endpoints(String.join(",", endpoints))
                .timeout(Duration.ofSeconds(60))
                .build();
    }

    private static FaultProxy proxy(String endpoint) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port = Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
        return FaultProxy.open(
                new InetSocketAddress(loopback, Ports.free()), () -> new InetSocketAddress(loopback, port));
    }

    private RegionsGrpc.RegionsBlockingStub regions() {
        return RegionsGrpc.newBlockingStub(operator.of(0)).withDeadlineAfter(2, TimeUnit.MINUTES);
    }

    void link() {
        RegionLink.Builder link = RegionLink.newBuilder().setRegion(sourceName);
        proxies.forEach(proxy -> link.addEndpoints(proxy.endpoint()));
        var _ = regions().setLink(SetLinkRequest.newBuilder().setLink(link).build());
    }

    /** Imports services and a group, and waits for their copy. */
    void copy(RegionSelection selection) {
        var _ = regions()
                .import_(RegionImportRequest.newBuilder()
                        .setRegion(sourceName)
                        .setSelection(selection)
                        .setReplace(true)
                        .build());
        awaitCurrent();
    }

    /** Waits until the copy has every write that the source has acknowledged so far. */
    void awaitCurrent() {
        long begun = System.nanoTime();
        Await.until(Await.TIMEOUT, Duration.ofMillis(100), "a current copy", () -> {
            long elapsedMillis = (System.nanoTime() - begun) / 1_000_000;
            RegionImport status =
                    regions().status(RegionStatusRequest.getDefaultInstance()).getImports(0);
            return Stream.of(status.getServices(), status.getConfiguration())
                    .allMatch(copy ->
                            copy.getState() == CopyStatus.State.STATE_FRESH && copy.getAgeMs() <= elapsedMillis);
        });
    }

    /** Removes the link, which imports only this selection. */
    void unlink(RegionSelection selection) {
        var _ = regions()
                .detach(RegionDetachRequest.newBuilder()
                        .setRegion(sourceName)
                        .setSelection(selection)
                        .build());
        var _ = regions()
                .removeLink(RemoveLinkRequest.newBuilder().setRegion(sourceName).build());
    }

    void blackhole() {
        proxies.forEach(FaultProxy::blackhole);
    }

    void heal() {
        for (FaultProxy proxy : proxies) {
            proxy.heal();
            proxy.slow(roundTrip.dividedBy(2), Duration.ZERO);
        }
    }

    /** Measures the TCP payload of the link, in both directions. */
    double bytesPerSecond(Duration interval) {
        long before = forwardedBytes();
        Await.sleep(interval);
        return (forwardedBytes() - before) * 1e3 / interval.toMillis();
    }

    private long forwardedBytes() {
        return proxies.stream().mapToLong(FaultProxy::forwardedBytes).sum();
    }

    @Override
    public void close() {
        source.close();
        target.close();
        operator.close();
        proxies.forEach(FaultProxy::close);
    }
}
