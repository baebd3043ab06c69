package dev.store.api.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the member that the client sends requests to. Thread-safe.
 *
 * <p>Each client ranks the members at random, and starts with the first. It stays with a member until that fails, and then takes the
 * next one, so the clients of a failed member spread over the others. A failed member is avoided for an exponentially growing time.
 * The {@link Rebalancer} brings the client back. After an {@link Outage}, the client stays with the first member that it reaches.
 */
final class Endpoints {
    /** How many endpoints outside the list keep their channels. A cluster has far fewer members. */
    static final int MAX_OTHERS = 256;

    /** How many members a client should be able to try in a row. With fewer endpoints, it connects to the same address again. */
    static final int PATHS = 3;

    private final ChannelFactory channelFactory;
    private final boolean shuffled;
    private final Outage<Endpoint> outage = new Outage<>();
    private final List<Endpoint> others = new ArrayList<>(0);
    private volatile List<Endpoint> all;
    private volatile Endpoint preferred;
    private volatile @Nullable Rebalancer rebalancer;
    private boolean closed;

    /**
     * Creates the endpoints.
     *
     * @param shuffled true to choose members at random, false to try them in list order
     */
    Endpoints(List<String> addresses, ChannelFactory channelFactory, boolean shuffled) {
        this.channelFactory = channelFactory;
        this.shuffled = shuffled;
        List<Endpoint> list = new ArrayList<>(addresses.size());
        for (String address : addresses) {
            list.add(new Endpoint(address, channelFactory, outage, this::size));
        }
        this.all = list;
        this.preferred = list.size() == 1 ? list.get(0) : ranked().get(0);
    }

    /** Refuses if others could read a password or token on the way to any member. */
    void requireConfidential() {
        all.forEach(member -> channelFactory.requireConfidential(member.address()));
    }

    /** The members in this client's order of preference. */
    List<Endpoint> ranked() {
        return shuffled
                ? all.stream().sorted(Comparator.comparingLong(Endpoint::rank)).toList()
                : all;
    }

    ChannelFactory channels() {
        return channelFactory;
    }

    /** Replaces the connections whose TLS files have changed. It reads these files. */
    void renewOutdated() {
        List<Endpoint> list;
        synchronized (this) {
            list = new ArrayList<>(all);
            list.addAll(others);
        }
        list.forEach(Endpoint::renewIfOutdated);
    }

    void rebalanceWith(Rebalancer checks) {
        rebalancer = checks;
    }

    /** Notes that the client may no longer be connected to its first choice alone. */
    void rebalanceLater() {
        Rebalancer checks = rebalancer;
        if (checks != null && all.size() > 1) {
            checks.start();
        }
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

    /** Makes an endpoint the one that the client stays with. */
    synchronized void prefer(Endpoint endpoint) {
        if (all.contains(endpoint)) {
            endpoint.chosen();
            preferred = endpoint;
        }
    }

    /** The member to try next, other than {@code failed} if possible. */
    Endpoint pick(@Nullable Endpoint failed) {
        return pickOther(failed == null ? List.of() : List.of(failed));
    }

    /** The member to try next, other than those in {@code tried} if possible. */
    Endpoint pickOther(Collection<Endpoint> tried) {
        long now = System.nanoTime();
        Endpoint present = preferred;
        if (isUsable(present, tried, now)) {
            return present;
        }
        rebalanceLater();
        return failOver(tried, now);
    }

    private static boolean isUsable(Endpoint member, Collection<Endpoint> tried, long now) {
        return !member.failedSinceChosen() && !member.avoided(now) && !tried.contains(member);
    }

    /** How much longer a caller with this limit waits for the preferred member after an {@link Outage}; 0 if it does not. */
    long outageWaitNanos(long maxWaitNanos) {
        return outage.remainingNanos(preferred, maxWaitNanos, System.nanoTime());
    }

    private synchronized Endpoint failOver(Collection<Endpoint> tried, long now) {
        Endpoint present = preferred;
        // A caller may have tried the member during the outage. Only a failure since then counts.
        boolean awaited = outageWaitNanos(Outage.LONGEST_WAIT_NANOS) > 0
                && !(tried.contains(present) && present.failedSinceChosen());
        if (awaited || isUsable(present, tried, now)) {
            return present;
        }
        Endpoint next = after(present, tried, now);
        if (outage.startsWait(next, all, now) || (!next.avoided(now) && !tried.contains(next))) {
            prefer(next);
        }
        return next;
    }

    /** The next untried member that is not avoided, or else the one whose penalty ends first. */
    private Endpoint after(Endpoint present, Collection<Endpoint> tried, long now) {
        List<Endpoint> list = ranked();
        int start = list.indexOf(present) + 1;
        @Nullable Endpoint soonest = null;
        for (int i = 0; i < list.size(); i++) {
            Endpoint candidate = list.get((start + i) % list.size());
            if (tried.contains(candidate)) {
                continue;
            }
            if (!candidate.avoided(now)) {
                return candidate;
            }
            if (soonest == null || candidate.avoidUntilNanos() - soonest.avoidUntilNanos() < 0) {
                soonest = candidate;
            }
        }
        return soonest != null ? soonest : present;
    }

    /** The member with an established connection whose penalty ends first; null if there is none. */
    @Nullable
    Endpoint pickConnected() {
        long now = System.nanoTime();
        return ranked().stream()
                .filter(Endpoint::isConnected)
                .min(Comparator.comparingLong(member -> member.avoidUntilNanos() - now))
                .orElse(null);
    }

    /** The endpoint with this address, which need not be among those that {@link #pick} chooses from. */
    synchronized Endpoint at(String address) {
        for (Endpoint endpoint : all) {
            if (endpoint.address().equals(address)) {
                return endpoint;
            }
        }
        Endpoint endpoint = null;
        for (Endpoint other : others) {
            if (other.address().equals(address)) {
                endpoint = other;
            }
        }
        if (endpoint == null) {
            endpoint = new Endpoint(address, channelFactory);
        }
        // The least recently used endpoint comes first.
        others.remove(endpoint);
        others.add(endpoint);
        if (others.size() > MAX_OTHERS) {
            others.remove(0).close();
        }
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
                Endpoint endpoint = kept != null ? kept : new Endpoint(address, channelFactory, outage, this::size);
                gone.remove(endpoint);
                list.add(endpoint);
            }
            all = list;
            if (!list.contains(preferred)) {
                preferred = ranked().get(0);
            }
            if (closed) {
                gone.addAll(list);
            }
        }
        for (Endpoint endpoint : gone) {
            endpoint.close();
        }
        rebalanceLater();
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
