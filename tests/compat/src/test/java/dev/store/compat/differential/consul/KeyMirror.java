package dev.store.compat.differential.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.store.compat.differential.Comparison;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Sends requests about keys and sessions to both Store and a real Consul. Session ids and indexes differ between the
 * two, so requests use placeholders for them. In a path or body, {@code @S0} stands for the id of the first session,
 * {@code @I(key)} for the key's last seen {@code ModifyIndex}, and {@code @O(key)} for the one before. A {@code ~}
 * stands for the test's own prefix, and single quotes for double quotes.
 */
final class KeyMirror {
    private static final Pattern SESSION = Pattern.compile("@S(\\d+)");
    private static final Pattern INDEX = Pattern.compile("@([IO])\\(([^)]*)\\)");
    private static final Pattern INDEXES_IN_ERROR = Pattern.compile("current modify index [^\"]*");

    private final Comparison comparison;
    private final String prefix;
    private final Side real;
    private final Side store;

    KeyMirror(ConsulPair pair, Comparison comparison, String prefix) {
        this.comparison = comparison;
        this.prefix = prefix;
        this.real = new Side(pair.real());
        this.store = new Side(pair.store());
    }

    /** Creates a session on both servers, and returns its placeholder; empty if a server refused. */
    String session(String body) {
        ConsulResponse ofReal = real.send("PUT", "session/create", body);
        ConsulResponse ofStore = store.send("PUT", "session/create", body);
        comparison.same(
                "create session " + body + ": " + ofReal.body() + " / " + ofStore.body(),
                ofReal.status(),
                ofStore.status());
        if (ofReal.status() != 200 || ofStore.status() != 200) {
            return "";
        }
        real.sessions.add(ofReal.json().getAsJsonObject().get("ID").getAsString());
        store.sessions.add(ofStore.json().getAsJsonObject().get("ID").getAsString());
        return "@S" + (real.sessions.size() - 1);
    }

    boolean get(String path) {
        return same("GET", path, "");
    }

    boolean put(String path, String body) {
        return same("PUT", path, body);
    }

    boolean same(String method, String path, String body) {
        return same(method + " " + path + " " + body, side -> side.comparable(side.send(method, path, body)));
    }

    /** Compares what a function observes on each server. */
    boolean same(String step, Function<Side, Object> observe) {
        return comparison.same(step, observe.apply(real), observe.apply(store));
    }

    void differs(String id, String method, String path, String body) {
        differs(id, method + " " + path, side -> side.comparable(side.send(method, path, body)));
    }

    void differs(String id, String step, Function<Side, Object> observe) {
        comparison.differs(id, step, observe.apply(real), observe.apply(store));
    }

    /** Compares all keys of the prefix, and which of their indexes have changed since the last call. */
    boolean sameKeys(String step) {
        return same("the keys after " + step, Side::observeKeys);
    }

    /** One of the two servers. */
    final class Side {
        private final ConsulHttp http;
        private final List<String> sessions = new ArrayList<>();
        private final Map<String, Long> indexes = new HashMap<>();
        private final Map<String, Long> oldIndexes = new HashMap<>();
        private Map<String, JsonObject> keys = Map.of();
        private long prefixIndex;

        private Side(ConsulHttp http) {
            this.http = http;
        }

        ConsulHttp http() {
            return http;
        }

        ConsulResponse send(String method, String path, String body) {
            return http.send(method, resolve(path), resolve(body));
        }

        String resolve(String text) {
            String named = text.replace("~", prefix).replace('\'', '"');
            String withSessions =
                    SESSION.matcher(named).replaceAll(found -> sessions.get(Integer.parseInt(found.group(1))));
            return INDEX.matcher(withSessions)
                    .replaceAll(found -> (found.group(1).equals("I") ? indexes : oldIndexes)
                            .getOrDefault(found.group(2), 1L)
                            .toString());
        }

        String comparable(ConsulResponse response) {
            String text = response.comparable(UnaryOperator.identity());
            for (int i = 0; i < sessions.size(); i++) {
                text = text.replace(sessions.get(i), "@S" + i);
            }
            return INDEXES_IN_ERROR.matcher(text).replaceAll("current modify index differs");
        }

        private String observeKeys() {
            ConsulResponse response = send("GET", "kv/~?recurse", "");
            Map<String, JsonObject> now = new TreeMap<>();
            if (response.status() == 200) {
                for (JsonElement entry : response.json().getAsJsonArray()) {
                    now.put(entry.getAsJsonObject().get("Key").getAsString(), entry.getAsJsonObject());
                }
            }
            List<String> modified = new ArrayList<>();
            now.forEach((key, entry) -> {
                long index = entry.get("ModifyIndex").getAsLong();
                long before = indexes.getOrDefault(key, 1L);
                if (index != before) {
                    modified.add(key + (index > before ? " rose" : " fell"));
                    oldIndexes.put(key, before);
                    indexes.put(key, index);
                }
            });
            boolean wakes = now.equals(keys) || response.index() > prefixIndex;
            keys = now;
            prefixIndex = response.index();
            return "modified " + modified + ", a change raises the index: " + wakes + ", " + comparable(response);
        }
    }
}
