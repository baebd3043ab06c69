package dev.store.bench.fleet;

import java.util.Locale;

/** A server, and the protocol through which the applications use it. */
enum FleetSystem {
    STORE,
    STORE_ETCD,
    STORE_CONSUL,
    STORE_EUREKA,
    STORE_NACOS,
    /** The floor of a server on grpc-java. */
    BARE,
    ETCD;

    Application application(Client client, Profile profile, FleetOptions options) {
        NacosSession naming = new NacosSession(client, profile, "naming");
        Registrar registrar = switch (this) {
            case STORE -> new StoreRegistrar(client, profile);
            case ETCD, STORE_ETCD, BARE -> new EtcdRegistrar(client, profile);
            case STORE_CONSUL -> HttpRegistrar.consul(client, profile);
            case STORE_EUREKA -> HttpRegistrar.eureka(client, profile);
            case STORE_NACOS -> new NacosRegistrar(client, profile, naming);
        };
        if (options.heartbeatsOnly) {
            return new Application(profile, client, registrar, null);
        }
        Subscriber subscriber = switch (this) {
            case STORE, STORE_CONSUL, STORE_EUREKA -> new StoreSubscriber(client, profile, options.balancers);
            case ETCD, STORE_ETCD, BARE -> new EtcdSubscriber(client, profile);
            case STORE_NACOS -> new NacosSubscriber(profile, naming, new NacosSession(client, profile, "config"));
        };
        return new Application(profile, client, registrar, subscriber);
    }

    Operator operator() {
        return switch (this) {
            case STORE, STORE_CONSUL, STORE_EUREKA -> new StoreOperator();
            case ETCD, STORE_ETCD, BARE -> new EtcdOperator();
            case STORE_NACOS -> new NacosOperator();
        };
    }

    /** Whether an application that subscribes has a second connection. */
    boolean hasTwoConnections() {
        return this == STORE_CONSUL || this == STORE_EUREKA || this == STORE_NACOS;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
