package dev.store.bench.consul;

import dev.store.bench.load.HttpClients;
import dev.store.bench.load.HttpClients.Response;

/** Reads and writes Consul's catalog over the first connection of an {@link HttpClients}. */
final class Catalog {
    private final HttpClients clients;

    Catalog(HttpClients clients) {
        this.clients = clients;
    }

    /** Returns the path of the health query for a service. */
    static String path(String service) {
        return "/v1/health/service/" + service;
    }

    /** Registers or updates an instance. */
    void register(String service, String id) {
        String instance = """
                {"Node":"host","Address":"10.0.0.1","Service":{"Service":"%s","ID":"%s","Address":"10.0.0.1","Port":80}}""".formatted(service, id);
        Response response =
                clients.send(0, "PUT", "/v1/catalog/register", instance).join();
        if (response.status() != 200) {
            throw new IllegalStateException("register " + service + ": " + response);
        }
    }

    /** Returns the index for a blocking query that waits for the next change of a service. */
    long index(String service) {
        return clients.send(0, "GET", path(service), "").join().index();
    }
}
