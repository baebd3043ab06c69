package dev.store.compat.differential.consul;

import dev.store.compat.differential.Comparison;
import dev.store.compat.differential.FuzzSettings;
import dev.store.compat.migration.MigrateCommand;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Migrates the result of random writes from a real Consul, and then requires equal responses to the same further requests. */
@Timeout(900)
class MigratedConsulIT {
    /** Random requests soon replace the migrated keys, so each short sequence gets its own. */
    private static final int PREFIXES = FuzzSettings.count(8, 80);

    private final Random random = new Random(FuzzSettings.seed());

    @Test
    void theCopyContinuesLikeTheSource() {
        try (ConsulPair pair = ConsulPair.start(Map.of());
                Comparison comparison = Comparison.of("consul")) {
            // The second run updates the copy of the first.
            for (int run = 0; run < 2; run++) {
                fill(pair.real());
                new MigrateCommand(pair.cluster(), "consul", pair.real().address()).verified("");
                ConsulPair.Responses keys = pair.get("kv/?recurse");
                comparison.same(
                        "the keys with their indexes",
                        ConsulResponse.without(keys.real().json(), Set.of()),
                        ConsulResponse.without(keys.store().json(), Set.of()));
            }

            for (int i = 0; i < PREFIXES; i++) {
                KeyMirror mirror = new KeyMirror(pair, comparison, i + "/");
                mirror.sameKeys("the migration");
                mirror.put("kv/~a?acquire=" + mirror.session("{}"), "locked");
                mirror.put("kv/~b?cas=@I(~b)", "swapped");
                mirror.put("kv/~b?cas=@I(~b)", "stale");
                mirror.sameKeys("a lock and a swap");
                new RandomKeyRequests(mirror, random.nextLong()).run(25);
            }
        }
    }

    /** The session ends, as it does when the applications stop for the switch. Its keys keep their LockIndex. */
    private void fill(ConsulHttp source) {
        String session = source.put("session/create", "{\"LockDelay\": \"0s\"}")
                .json()
                .getAsJsonObject()
                .get("ID")
                .getAsString();
        for (int i = 0; i < 30 * PREFIXES; i++) {
            String key = pick(RandomKeyRequests.KEYS).replace("~", "kv/" + random.nextInt(PREFIXES) + "/");
            if (random.nextInt(10) == 0) {
                source.send("DELETE", key, "");
            } else {
                String lock = pick(List.of("", "&acquire=" + session, "&acquire=" + session, "&release=" + session));
                source.put(key + "?flags=" + pick(List.of("0", "7")) + lock, pick(List.of("", "1", "2")));
            }
        }
        source.put("session/destroy/" + session, "");
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
