package dev.store.server.settings;

import java.util.Locale;

/** A protocol adapter that a setting switches off. */
public enum Adapter {
    JSON("the JSON API and the web console"),
    ETCD("the etcd API"),
    CONSUL("the Consul API"),
    SPRING("the Spring Cloud Config API"),
    EUREKA("the Eureka API"),
    DNS("DNS"),
    XDS("xDS"),
    ZOOKEEPER("ZooKeeper's protocol");

    private final String title;

    Adapter(String title) {
        this.title = title;
    }

    /** The name of its setting in the section {@code adapters}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What it serves, for messages. */
    public String title() {
        return title;
    }
}
