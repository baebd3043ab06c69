package dev.store.server.discovery.registry;

import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.Instance;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.LiveInstance;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the check results that become stale when an instance is registered again: those of removed or changed checks,
 * and all of them if another process has replaced the instance.
 */
final class StaleCheckResults {
    private StaleCheckResults() {}

    /** The names of the checks whose results must be discarded. */
    static List<String> find(LiveInstance before, Instance instance, String registration) {
        // A persistent instance is not tied to a process, so a registration by any caller continues it.
        boolean sameLife = instance.getTtlMs() == 0 || before.belongsTo(registration);
        List<String> stale = new ArrayList<>();
        for (CheckState state : before.checks()) {
            boolean stays = sameLife && holds(state.getName(), before.instance(), instance);
            if (!stays && !state.getName().equals(InstanceKey.HEARTBEAT)) {
                stale.add(state.getName());
            }
        }
        return stale;
    }

    private static boolean holds(String name, Instance before, Instance now) {
        for (Check check : now.getChecksList()) {
            if (check.getName().equals(name)) {
                boolean samePlace = now.getAddress().equals(before.getAddress())
                        && now.getPortsList().equals(before.getPortsList());
                return check.hasReported()
                        ? before.getChecksList().stream()
                                .anyMatch(old -> old.getName().equals(name) && old.hasReported())
                        : samePlace && before.getChecksList().contains(check);
            }
        }
        return false;
    }
}
