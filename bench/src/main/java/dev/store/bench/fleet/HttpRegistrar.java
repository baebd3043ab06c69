package dev.store.bench.fleet;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.bench.fleet.HttpConnection.Request;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.Locale;

/** Registers and sends heartbeats through the Consul or the Eureka API. */
final class HttpRegistrar extends Registrar {
    /** After this many attempts, a heartbeat is given up until the next one is due. */
    private static final int ATTEMPTS = 3;

    private final Request registration;
    private final Request heartbeat;
    private final Request deregistration;

    private HttpRegistrar(
            Client client, Profile profile, Request registration, Request heartbeat, Request deregistration) {
        super(client, profile);
        this.registration = registration;
        this.heartbeat = heartbeat;
        this.deregistration = deregistration;
    }

    static Registrar consul(Client client, Profile profile) {
        String json = """
                {"Name": "%s", "ID": "%s", "Address": "%s", "Port": %s, "Meta": {"build": "%s"},
                 "Check": {"TTL": "%ss", "Status": "passing"}}
                """.formatted(
                        profile.service(),
                        profile.id(),
                        profile.address(),
                        Profile.PORT,
                        Profile.BUILD,
                        profile.ttl().toSeconds());
        return new HttpRegistrar(
                client,
                profile,
                new Request(HttpMethod.PUT, "/v1/agent/service/register", json),
                new Request(HttpMethod.PUT, "/v1/agent/check/pass/service:" + profile.id(), ""),
                new Request(HttpMethod.PUT, "/v1/agent/service/deregister/" + profile.id(), ""));
    }

    static Registrar eureka(Client client, Profile profile) {
        String name = profile.service().toUpperCase(Locale.ROOT);
        String json = """
                {"instance": {"app": "%s", "instanceId": "%s", "hostName": "%s", "ipAddr": "%s", "status": "UP",
                 "port": {"$": %s, "@enabled": "true"}, "metadata": {"build": "%s"},
                 "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": %s}}}
                """.formatted(
                        name,
                        profile.id(),
                        profile.instance().getNode(),
                        profile.address(),
                        Profile.PORT,
                        Profile.BUILD,
                        profile.ttl().toSeconds());
        String path = "/eureka/apps/" + name;
        return new HttpRegistrar(
                client,
                profile,
                new Request(HttpMethod.POST, path, json),
                new Request(HttpMethod.PUT, path + "/" + profile.id(), ""),
                new Request(HttpMethod.DELETE, path + "/" + profile.id(), ""));
    }

    @Override
    void register() {
        client.retry(again -> client.attempt(
                registration,
                found -> {
                    if (found) {
                        onRegistered();
                    } else {
                        client.report(
                                new StoreException(ErrorCode.UNIMPLEMENTED, "HTTP 404 for " + registration.path()));
                    }
                },
                again));
    }

    @Override
    void sendHeartbeat() {
        client.attempt(heartbeat, this::onHeartbeat, error -> onFailure());
    }

    @Override
    Duration retryDelay(int failuresInARow) {
        return failuresInARow % ATTEMPTS == 0 ? interval() : super.retryDelay(failuresInARow % ATTEMPTS);
    }

    @Override
    void deregister(Runnable done) {
        client.retry(again -> client.attempt(deregistration, found -> done.run(), again));
    }
}
