package dev.store.cli.contextfile;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The immutable settings of one context: a saved connection profile for a cluster. */
public final class ClusterContext {
    /** The members, as {@code HOST:PORT,…}. */
    public static final String ENDPOINTS = "endpoints";
    /** The file of trusted CAs, or {@code system}. */
    public static final String CA = "ca";
    /** The file of the client certificate. */
    public static final String CERT = "cert";
    /** The file of the client certificate's private key. */
    public static final String KEY = "key";
    /** The name to expect in the members' certificates. */
    public static final String SERVER_NAME = "server-name";
    /** The authentication token, or {@code @FILE}. */
    public static final String TOKEN = "token";
    /** The user whose login issued the token. */
    public static final String USER = "user";

    /** {@code true} if passwords and tokens may cross the network without TLS. */
    public static final String INSECURE_PLAINTEXT = "insecure-plaintext";

    /** All fields, in the order of the file. */
    public static final List<String> FIELDS =
            List.of(ENDPOINTS, CA, CERT, KEY, SERVER_NAME, INSECURE_PLAINTEXT, USER, TOKEN);

    private final Map<String, String> fields;

    ClusterContext(Map<String, String> fields) {
        this.fields = fields;
    }

    /** Returns a context without settings. */
    public static ClusterContext empty() {
        return new ClusterContext(Map.of());
    }

    /** Returns the value of a field, or an empty string if it is not set. */
    public String get(String field) {
        return fields.getOrDefault(field, "");
    }

    /** Refuses an empty field whose default is another cluster, or a connection without TLS. */
    void requireValues(String name) {
        for (String field : List.of(ENDPOINTS, CA, SERVER_NAME)) {
            if (fields.containsKey(field) && get(field).isBlank()) {
                throw new IllegalArgumentException(name + "." + field + ": empty (expected: a value, or no such line)");
            }
        }
    }

    /** Returns a copy with the field changed. An empty value removes the field. */
    public ClusterContext with(String field, String value) {
        Map<String, String> changed = new LinkedHashMap<>();
        for (String each : FIELDS) {
            String kept = each.equals(field) ? value : get(each);
            if (!kept.isEmpty()) {
                changed.put(each, kept);
            }
        }
        return new ClusterContext(changed);
    }
}
