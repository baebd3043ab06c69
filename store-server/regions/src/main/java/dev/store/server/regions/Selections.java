package dev.store.server.regions;

import dev.store.api.Limits;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.regions.RegionLimits;
import dev.store.server.discovery.regions.RegionNames;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Validates and combines the selections of imports. */
final class Selections {

    private static final Pattern SERVICE =
            Pattern.compile("[\\w.:@-]{1,N}|[\\w.:@-]{0,N}\\*".replace("N", "" + Limits.DISCOVERY_NAME_CHARACTERS));
    private static final Pattern GROUP = Pattern.compile("(?!\\.)[\\w.@-]{1," + Limits.CONFIG_NAME_CHARACTERS + "}");

    private Selections() {}

    static RegionSelection validated(RegionSelection selection) {
        require("services", selection.getServicesList(), SERVICE, "the name of a service, or a prefix followed by *");
        require("groups", selection.getGroupsList(), GROUP, "the name of a group, without wildcards");
        require("secret_groups", selection.getSecretGroupsList(), GROUP, "the name of a group");
        if (!selection.getGroupsList().containsAll(selection.getSecretGroupsList())) {
            throw Requests.invalid("secret_groups: has a group that is not selected (expected: only some of groups)");
        }
        return selection;
    }

    private static void require(String field, List<String> names, Pattern form, String expected) {
        Requests.between(field, names.size(), 0, RegionLimits.SELECTION);
        for (int i = 0; i < names.size(); i++) {
            if (!form.matcher(names.get(i)).matches()) {
                throw Requests.invalid(field + "[" + i + "]: not a valid name (expected: " + expected + ")");
            }
        }
    }

    static boolean isEmpty(RegionSelection selection) {
        return selection.getServicesCount() + selection.getGroupsCount() == 0;
    }

    static RegionSelection union(RegionSelection one, RegionSelection other) {
        return validated(RegionSelection.newBuilder()
                .addAllServices(union(one.getServicesList(), other.getServicesList()))
                .addAllGroups(union(one.getGroupsList(), other.getGroupsList()))
                .addAllSecretGroups(union(one.getSecretGroupsList(), other.getSecretGroupsList()))
                .build());
    }

    static List<String> union(List<String> one, List<String> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().sorted().toList();
    }

    static RegionSelection without(RegionSelection all, RegionSelection some) {
        return RegionSelection.newBuilder()
                .addAllServices(without(all.getServicesList(), some.getServicesList()))
                .addAllGroups(without(all.getGroupsList(), some.getGroupsList()))
                .addAllSecretGroups(without(all.getSecretGroupsList(), some.getGroupsList()))
                .build();
    }

    static List<String> without(List<String> all, List<String> some) {
        return all.stream().filter(name -> !some.contains(name)).toList();
    }

    /** The permissions for an action on everything that a selection covers. */
    static Stream<RequiredPermission> permissions(AccessAction action, String namespace, RegionSelection selection) {
        return Stream.concat(
                selection.getServicesList().stream()
                        .map(pattern -> new RequiredPermission(
                                List.of(action),
                                AccessKind.ACCESS_KIND_SERVICES,
                                namespace,
                                RegionNames.range(pattern))),
                onGroups(action, namespace, selection.getGroupsList()));
    }

    static Stream<RequiredPermission> onGroups(AccessAction action, String namespace, List<String> groups) {
        return groups.stream()
                .map(group -> new RequiredPermission(
                        List.of(action),
                        AccessKind.ACCESS_KIND_CONFIGURATION,
                        namespace,
                        RegionNames.range(group + "/*")));
    }

    /** The permissions to read a selection, with its secrets. */
    static Stream<RequiredPermission> toRead(String namespace, RegionSelection selection) {
        return Stream.concat(
                permissions(AccessAction.ACCESS_ACTION_READ, namespace, selection),
                onGroups(AccessAction.ACCESS_ACTION_REVEAL, namespace, selection.getSecretGroupsList()));
    }
}
