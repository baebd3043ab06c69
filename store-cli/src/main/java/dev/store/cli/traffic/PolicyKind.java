package dev.store.cli.traffic;

import dev.store.api.v1.ConfigKey;

/** The kinds of configuration entries that describe traffic, and the words that commands use for them. */
enum PolicyKind {
    TRAFFIC("store.traffic", "service", "policy", "policies"),
    GATEWAY("store.gateway", "gateway", "gateway", "gateways");

    private final String group;
    private final String field;
    private final String noun;
    private final String plural;

    PolicyKind(String group, String field, String noun, String plural) {
        this.group = group;
        this.field = field;
        this.noun = noun;
        this.plural = plural;
    }

    /** The configuration group of the entries. */
    String group() {
        return group;
    }

    ConfigKey key(String name) {
        return ConfigKey.newBuilder().setGroup(group).setName(name).build();
    }

    /** The field with an entry's name, in a file and in JSON output. */
    String field() {
        return field;
    }

    String noun() {
        return noun;
    }

    String plural() {
        return plural;
    }

    /** Names one entry in a message. */
    String describe(String name) {
        return (this == TRAFFIC ? "policy of " : "gateway ") + name;
    }

    /** The message for an empty list. */
    String none() {
        return this == TRAFFIC ? "no service has a traffic policy" : "no gateways";
    }

    /** The message for a missing entry. */
    String missing(String name) {
        return field + ": \"" + name
                + (this == TRAFFIC
                        ? "\" has no traffic policy (expected: a service that `store traffic list` shows)"
                        : "\" does not exist (expected: a gateway that `store gateway list` shows)");
    }
}
