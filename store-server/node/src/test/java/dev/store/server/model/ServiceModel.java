package dev.store.server.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The reference model of instance selection, for a client in zone z1 of region r1. */
final class ServiceModel {
    private static final int PROTECTED_BELOW = 30;
    private static final int PROTECTED_UNTIL = 40;

    /**
     * One instance.
     *
     * @param wasHealthy whether its check has passed at any time since it was registered
     */
    record Member(String zone, String region, String version, boolean draining, boolean healthy, boolean wasHealthy) {
        Member reports(boolean now) {
            return new Member(zone, region, version, draining, now, wasHealthy || now);
        }
    }

    private final Map<String, Member> members = new TreeMap<>();
    private final String defaultVersion;
    private final boolean nearFirst;
    private final int nearAtLeast;
    private boolean isProtected;

    ServiceModel(String defaultVersion, boolean nearFirst, int nearAtLeast) {
        this.defaultVersion = defaultVersion;
        this.nearFirst = nearFirst;
        this.nearAtLeast = Math.max(1, nearAtLeast);
    }

    void put(String id, Member member) {
        members.put(id, member);
        int serving = 0;
        int healthy = 0;
        for (Member each : members.values()) {
            if (!each.draining && each.wasHealthy) {
                serving++;
                healthy += each.healthy ? 1 : 0;
            }
        }
        isProtected = healthy < serving && 100 * healthy < serving * (isProtected ? PROTECTED_UNTIL : PROTECTED_BELOW);
    }

    /** The ids of the instances that may receive a call. */
    List<String> called() {
        List<String> all = those(
                member -> !member.draining
                        && (member.healthy || (isProtected && member.wasHealthy))
                        && (defaultVersion.isEmpty() || member.version.equals(defaultVersion)),
                List.copyOf(members.keySet()));
        if (!nearFirst) {
            return all;
        }
        List<String> zone = those(member -> member.zone.equals("z1"), all);
        if (those(Member::healthy, zone).size() >= nearAtLeast) {
            return zone;
        }
        List<String> region = those(member -> member.region.equals("r1"), all);
        return those(Member::healthy, region).size() >= nearAtLeast ? region : all;
    }

    private List<String> those(Predicate<Member> test, List<String> of) {
        List<String> found = new ArrayList<>();
        for (String id : of) {
            if (test.test(members.get(id))) {
                found.add(id);
            }
        }
        return found;
    }
}
