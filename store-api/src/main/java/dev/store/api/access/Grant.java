package dev.store.api.access;

import dev.store.api.client.Keys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A permission. It allows a request only if all of its components match the request.
 *
 * @param namespace a namespace, or a namespace prefix followed by {@code *}; empty means "default"
 * @param actions at least one action
 * @param names the resource names that it covers; empty means all
 */
public record Grant(String namespace, Kind kind, Set<Action> actions, Optional<Keys> names) {
    public Grant {
        if (actions.isEmpty()) {
            throw new IllegalArgumentException("actions: none (expected: at least one)");
        }
        // Use declaration order, regardless of the given set's order.
        actions = Collections.unmodifiableSet(EnumSet.copyOf(actions));
    }

    /** Creates a permission on all resources of a type in the namespace "default". */
    public static Grant of(Kind kind, Action... actions) {
        return new Grant("", kind, Set.of(actions), Optional.empty());
    }

    /** Returns a copy for another namespace. A trailing {@code *} matches all namespaces with that prefix. */
    public Grant in(String other) {
        return new Grant(other, kind, actions, names);
    }

    /** Returns a copy that is restricted to these resource names. */
    public Grant on(Keys some) {
        return new Grant(namespace, kind, actions, Optional.of(some));
    }

    static Grant of(dev.store.api.v1.Grant grant) {
        EnumSet<Action> actions = EnumSet.noneOf(Action.class);
        grant.getActionsList().forEach(action -> actions.add(Action.of(action)));
        if (actions.isEmpty()) {
            actions.add(Action.UNKNOWN);
        }
        return new Grant(
                grant.getNamespace(),
                Kind.of(grant.getKind()),
                actions,
                grant.hasNames() ? Optional.of(Keys.of(grant.getNames())) : Optional.empty());
    }

    static List<Grant> listOf(List<dev.store.api.v1.Grant> grants) {
        return grants.stream().map(Grant::of).toList();
    }

    dev.store.api.v1.Grant toProto() {
        dev.store.api.v1.Grant.Builder grant =
                dev.store.api.v1.Grant.newBuilder().setNamespace(namespace).setKind(kind.toProto());
        actions.forEach(action -> grant.addActions(action.toProto()));
        names.ifPresent(some -> grant.setNames(some.toProto()));
        return grant.build();
    }

    static List<dev.store.api.v1.Grant> toProto(Grant... grants) {
        List<dev.store.api.v1.Grant> list = new ArrayList<>();
        for (Grant grant : grants) {
            list.add(grant.toProto());
        }
        return list;
    }
}
