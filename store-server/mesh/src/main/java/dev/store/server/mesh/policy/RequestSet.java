package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficRoute;
import java.util.Collections;
import java.util.List;

/** The requests that one match accepts, for comparing routes. In doubt, two sets overlap and neither covers the other. */
public final class RequestSet {
    private final TrafficMatch match;

    /** The text with which all its paths start. */
    private final String start;

    private RequestSet(TrafficMatch match) {
        this.match = match.getPathPrefix().equals("/")
                ? match.toBuilder().clearPathPrefix().build()
                : match;
        this.start = PathCondition.of(match).get(0).literal();
    }

    /** One set for each match of a route. */
    public static List<RequestSet> of(TrafficRoute route) {
        return MatchValidator.of(route).stream().map(RequestSet::new).toList();
    }

    /** Whether all requests of the other set are in this one. */
    public boolean covers(RequestSet other) {
        return UnreachableRoutes.covers(match, other.match);
    }

    /** Whether a request can be in both sets. */
    public boolean overlaps(RequestSet other) {
        return (mayHavePath(other.start) || other.mayHavePath(start))
                && (match.getMethodsCount() == 0
                        || other.match.getMethodsCount() == 0
                        || !Collections.disjoint(match.getMethodsList(), other.match.getMethodsList()));
    }

    private boolean mayHavePath(String path) {
        return match.getPath().isEmpty() ? path.startsWith(start) : path.equals(start);
    }
}
