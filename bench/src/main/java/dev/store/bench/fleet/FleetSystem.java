package dev.store.bench.fleet;

import java.util.Locale;

/** A server, and the protocol through which the applications use it. */
enum FleetSystem {
    STORE,
    STORE_ETCD,
    STORE_CONSUL,
    STORE_EUREKA,
    /** The floor of a server on grpc-java. */
    BARE,
    ETCD;

    Application application(Client client, Profile profile, FleetOptions options) {
        Registrar registrar = switch (this) {
            case STORE -> new StoreRegistrar(client, profile);
            case ETCD, STORE_ETCD, BARE -> new EtcdRegistrar(client, profile);
            case STORE_CONSUL -> HttpRegistrar.consul(client, profile);
            case STORE_EUREKA -> HttpRegistrar.eureka(client, profile);
        };
        if (options.heartbeatsOnly) {
            return new Application(profile, client, registrar, null);
        }
        return new Application(
                profile,
                client,
                registrar,
                usesEtcdApi()
                        ? new EtcdSubscriber(client, profile)
                        : new StoreSubscriber(client, profile, options.balancers));
    }

    Operator operator() {
        return usesEtcdApi() ? new EtcdOperator() : new StoreOperator();
    }

    private boolean usesEtcdApi() {
        return this == ETCD || this == STORE_ETCD || this == BARE;
    }

    boolean usesHttp() {
        return this == STORE_CONSUL || this == STORE_EUREKA;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
