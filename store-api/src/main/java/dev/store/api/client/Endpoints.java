package dev.store.api.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The members that the client may ask. It stays with one that answers, and goes on to another when that one fails; one that
 * failed is left alone for a while, longer each time. Which other one is a matter of chance, and once in a while the client
 * moves by itself: so the clients of a member that goes spread over all the others, and come back to it. Thread-safe.
 */
final class Endpoints {
    private static final long SHORTEST_STAY_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long LONGEST_STAY_NANOS = TimeUnit.MINUTES.toNanos(30);

    private final ChannelMaker maker;
    private final boolean byChance;
    private final List<Endpoint> others = new ArrayList<>(0);
    private volatile List<Endpoint> all;
    private volatile int preferred;
    private volatile long stayUntilNanos;
    private boolean closed;

    /** @param byChance false: the members are asked in the order of the list */
    Endpoints(List<String> addresses, ChannelMaker maker, boolean byChance) {
        this.maker = maker;
        this.byChance = byChance;
        stay(System.nanoTime());
        List<Endpoint> list = new ArrayList<>(addresses.size());
        for (String address : addresses) {
            list.add(new Endpoint(address, maker));
        }
        this.all = list;
        // Clients that all know the members in the same order must not all ask the same one.
        this.preferred = byChance ? ThreadLocalRandom.current().nextInt(list.size()) : 0;
    }

    int size() {
        return all.size();
    }

    List<Endpoint> all() {
        return all;
    }

    /** Whether the application wants the members to be tried in the order of its list. */
    boolean isOrdered() {
        return !byChance;
    }

    List<String> addresses() {
        List<String> addresses = new ArrayList<>();
        for (Endpoint endpoint : all) {
            addresses.add(endpoint.address());
        }
        return addresses;
    }

    private void stay(long now) {
        stayUntilNanos = now + ThreadLocalRandom.current().nextLong(SHORTEST_STAY_NANOS, LONGEST_STAY_NANOS);
    }

    /** Makes an endpoint the one that the client stays with. */
    void prefer(Endpoint endpoint) {
        int index = all.indexOf(endpoint);
        if (index >= 0) {
            preferred = index;
        }
    }

    /** The one to ask next, other than {@code failed} if there is another. */
    Endpoint pick(@Nullable Endpoint failed) {
        return pickOther(failed == null ? List.of() : List.of(failed));
    }

    /** The one to ask next, other than those that were asked if there is another. */
    Endpoint pickOther(Collection<Endpoint> asked) {
        List<Endpoint> list = all;
        int start = preferred % list.size();
        long now = System.nanoTime();
        Endpoint present = list.get(start);
        boolean moves = byChance && list.size() > 1 && now - stayUntilNanos >= 0;
        if (!moves && !present.avoided(now) && !asked.contains(present)) {
            return present;
        }
        List<Integer> usable = new ArrayList<>(list.size());
        @Nullable Endpoint soonest = null;
        for (int i = 0; i < list.size(); i++) {
            int place = (start + i) % list.size();
            Endpoint candidate = list.get(place);
            if (asked.contains(candidate)) {
                continue;
            }
            if (!candidate.avoided(now)) {
                usable.add(place);
            } else if (soonest == null || candidate.avoidUntilNanos() - soonest.avoidUntilNanos() < 0) {
                soonest = candidate;
            }
        }
        if (usable.isEmpty()) {
            return soonest != null ? soonest : present;
        }
        int chosen = usable.get(byChance ? ThreadLocalRandom.current().nextInt(usable.size()) : 0);
        preferred = chosen;
        stay(now);
        return list.get(chosen);
    }

    /** The one with this address, which need not be among those that {@link #pick} chooses from. */
    synchronized Endpoint at(String address) {
        for (Endpoint endpoint : all) {
            if (endpoint.address().equals(address)) {
                return endpoint;
            }
        }
        for (Endpoint endpoint : others) {
            if (endpoint.address().equals(address)) {
                return endpoint;
            }
        }
        Endpoint endpoint = new Endpoint(address, maker);
        others.add(endpoint);
        if (closed) {
            endpoint.close();
        }
        return endpoint;
    }

    /** Replaces the members; those that stay keep their channels. */
    void replace(List<String> addresses) {
        List<Endpoint> gone;
        synchronized (this) {
            gone = new ArrayList<>(all);
            List<Endpoint> list = new ArrayList<>();
            for (String address : addresses) {
                @Nullable Endpoint kept = null;
                for (Endpoint endpoint : all) {
                    if (endpoint.address().equals(address)) {
                        kept = endpoint;
                    }
                }
                Endpoint endpoint = kept != null ? kept : new Endpoint(address, maker);
                gone.remove(endpoint);
                list.add(endpoint);
            }
            Endpoint current = all.get(preferred % all.size());
            all = list;
            preferred = Math.max(0, list.indexOf(current));
            if (closed) {
                gone.addAll(list);
            }
        }
        for (Endpoint endpoint : gone) {
            endpoint.close();
        }
    }

    void close() {
        List<Endpoint> list;
        synchronized (this) {
            closed = true;
            list = new ArrayList<>(all);
            list.addAll(others);
        }
        for (Endpoint endpoint : list) {
            endpoint.close();
        }
    }
}
