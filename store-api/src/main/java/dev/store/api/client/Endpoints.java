package dev.store.api.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Selects the member that the client sends requests to. Thread-safe.
 *
 * <p>The client stays with a member until it fails. A failed member is avoided for an exponentially growing time. The
 * next member is chosen at random, and every 10 to 30 minutes the client chooses again on its own. The clients of a
 * failed member therefore spread over the others, and rebalance after it returns.
 */
final class Endpoints {
    private static final long SHORTEST_STAY_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long LONGEST_STAY_NANOS = TimeUnit.MINUTES.toNanos(30);

    private final ChannelFactory channelFactory;
    private final boolean shuffled;
    private final List<Endpoint> others = new ArrayList<>(0);
    private volatile List<Endpoint> all;
    private volatile int preferred;
    private volatile long rebalanceAtNanos;
    private boolean closed;

    /**
     * Creates the endpoints.
     *
     * @param shuffled true to choose members at random, false to try them in list order
     */
    Endpoints(List<String> addresses, ChannelFactory channelFactory, boolean shuffled) {
        this.channelFactory = channelFactory;
        this.shuffled = shuffled;
        scheduleRebalance(System.nanoTime());
        List<Endpoint> list = new ArrayList<>(addresses.size());
        for (String address : addresses) {
            list.add(new Endpoint(address, channelFactory));
        }
        this.all = list;
        // Clients that have the same list must not all start with the same member.
        this.preferred = shuffled ? ThreadLocalRandom.current().nextInt(list.size()) : 0;
    }

    int size() {
        return all.size();
    }

    List<Endpoint> all() {
        return all;
    }

    /** Whether the application wants the members to be tried in the order of its list. */
    boolean isOrdered() {
        return !shuffled;
    }

    List<String> addresses() {
        List<String> addresses = new ArrayList<>();
        for (Endpoint endpoint : all) {
            addresses.add(endpoint.address());
        }
        return addresses;
    }

    private void scheduleRebalance(long now) {
        rebalanceAtNanos = now + ThreadLocalRandom.current().nextLong(SHORTEST_STAY_NANOS, LONGEST_STAY_NANOS);
    }

    /** Makes an endpoint the one that the client stays with. */
    void prefer(Endpoint endpoint) {
        int index = all.indexOf(endpoint);
        if (index >= 0) {
            preferred = index;
        }
    }

    /** The member to try next, other than {@code failed} if possible. */
    Endpoint pick(@Nullable Endpoint failed) {
        return pickOther(failed == null ? List.of() : List.of(failed));
    }

    /** The member to try next, other than those in {@code tried} if possible. */
    Endpoint pickOther(Collection<Endpoint> tried) {
        List<Endpoint> list = all;
        int start = preferred % list.size();
        long now = System.nanoTime();
        Endpoint present = list.get(start);
        boolean moves = shuffled && list.size() > 1 && now - rebalanceAtNanos >= 0;
        if (!moves && !present.avoided(now) && !tried.contains(present)) {
            return present;
        }
        List<Integer> usable = new ArrayList<>(list.size());
        @Nullable Endpoint soonest = null;
        for (int i = 0; i < list.size(); i++) {
            int place = (start + i) % list.size();
            Endpoint candidate = list.get(place);
            if (tried.contains(candidate)) {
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
        int chosen = usable.get(shuffled ? ThreadLocalRandom.current().nextInt(usable.size()) : 0);
        preferred = chosen;
        scheduleRebalance(now);
        return list.get(chosen);
    }

    /** The endpoint with this address, which need not be among those that {@link #pick} chooses from. */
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
        Endpoint endpoint = new Endpoint(address, channelFactory);
        others.add(endpoint);
        if (closed) {
            endpoint.close();
        }
        return endpoint;
    }

    /** Replaces the list of members. Members that remain keep their channels. */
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
                Endpoint endpoint = kept != null ? kept : new Endpoint(address, channelFactory);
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
