package dev.store.api.discovery;

import dev.store.api.v1.Check;
import dev.store.api.v1.GrpcCheck;
import dev.store.api.v1.HttpCheck;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.TcpCheck;
import java.time.Duration;
import java.util.Map;

/**
 * The description of a service instance to register. Immutable; each method returns a new one. Names are 1 to 128
 * characters of A-Z a-z 0-9 . _ - : @. The cluster rejects invalid values with INVALID_ARGUMENT.
 *
 * <pre>{@code
 * Registration.of("payments", "host-1", "7").address("10.0.0.7").port("http", 8080).ttl(Duration.ofSeconds(15))
 * }</pre>
 */
public final class Registration {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    private final Instance instance;

    private Registration(Instance instance) {
        this.instance = instance;
    }

    /** An ephemeral instance with a time to live of 15 s. */
    public static Registration of(String service, String node, String id) {
        return new Registration(Instance.newBuilder()
                .setService(service)
                .setNode(node)
                .setId(id)
                .setTtlMs(DEFAULT_TTL.toMillis())
                .build());
    }

    Instance instance() {
        return instance;
    }

    private static Registration of(Instance.Builder changed) {
        return new Registration(changed.build());
    }

    /** Sets the host name or IP address at which callers reach the instance. */
    public Registration address(String address) {
        return of(instance.toBuilder().setAddress(address));
    }

    /** Adds a port. The first one is the default port. */
    public Registration port(String name, int number) {
        return port(name, number, "");
    }

    /** Adds a port with its protocol, such as {@code grpc}. */
    public Registration port(String name, int number, String protocol) {
        return of(instance.toBuilder()
                .addPorts(Port.newBuilder().setName(name).setNumber(number).setProtocol(protocol)));
    }

    public Registration version(String version) {
        return of(instance.toBuilder().setVersion(version));
    }

    public Registration zone(String zone) {
        return of(instance.toBuilder().setZone(zone));
    }

    public Registration region(String region) {
        return of(instance.toBuilder().setRegion(region));
    }

    /** Sets the load-balancing weight relative to other instances, 1 to 6,553,500. The default is 100. */
    public Registration weight(int weight) {
        return of(instance.toBuilder().setWeight(weight));
    }

    public Registration tag(String tag) {
        return of(instance.toBuilder().addTags(tag));
    }

    public Registration metadata(String name, String value) {
        return of(instance.toBuilder().putMetadata(name, value));
    }

    public Registration metadata(Map<String, String> entries) {
        return of(instance.toBuilder().putAllMetadata(entries));
    }

    /**
     * Sets the time without a heartbeat after which the instance is critical, 1 s to 1 day. The client sends at least
     * three per TTL.
     */
    public Registration ttl(Duration ttl) {
        return of(instance.toBuilder().setTtlMs(ttl.toMillis()));
    }

    /** Makes the instance persistent: it needs no heartbeats, and stays until it is deregistered. */
    public Registration persistent() {
        return of(instance.toBuilder().setTtlMs(0));
    }

    /** Removes the instance after it has been critical for this long, 1 s to 30 days; zero means never. */
    public Registration deregisterAfter(Duration time) {
        return of(instance.toBuilder().setDeregisterAfterMs(time.toMillis()));
    }

    /** Registers the instance as draining, so that it gets no traffic yet. */
    public Registration draining() {
        return of(instance.toBuilder().setDraining(true));
    }

    /** Adds a check whose health the application reports. It is critical until the first report. */
    public Registration reportedCheck(String name) {
        return of(instance.toBuilder()
                .addChecks(Check.newBuilder().setName(name).setReported(ReportedCheck.getDefaultInstance())));
    }

    /** Adds a periodic HTTP check. The members must be configured to allow active checks. */
    public Registration httpCheck(String name, String port, String path, Duration interval) {
        return check(
                name,
                interval,
                Check.newBuilder().setHttp(HttpCheck.newBuilder().setPort(port).setPath(path)));
    }

    /** Adds a periodic TCP check. The members must be configured to allow active checks. */
    public Registration tcpCheck(String name, String port, Duration interval) {
        return check(
                name, interval, Check.newBuilder().setTcp(TcpCheck.newBuilder().setPort(port)));
    }

    /** Adds a periodic gRPC health check. The members must be configured to allow active checks. */
    public Registration grpcCheck(String name, String port, Duration interval) {
        return check(
                name,
                interval,
                Check.newBuilder().setGrpc(GrpcCheck.newBuilder().setPort(port)));
    }

    private Registration check(String name, Duration interval, Check.Builder check) {
        return of(instance.toBuilder().addChecks(check.setName(name).setIntervalMs(interval.toMillis())));
    }
}
