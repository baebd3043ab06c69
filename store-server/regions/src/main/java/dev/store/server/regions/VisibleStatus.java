package dev.store.server.regions;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.CopyingRegion;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.Grant;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.raft.access.HeldGrant;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.kernel.auth.MethodPermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Reduces the status of the regions to what one caller may see. */
final class VisibleStatus {
    private static final String HIDDEN = "(you may not read the details)";
    private static final RequiredPermission CLUSTER =
            RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ);

    /** A part must be asked for, because commands such as an evacuation judge their success by the whole status. */
    static final MethodPermission<RegionStatusRequest> PERMISSION =
            MethodPermission.reads((permissions, caller, request) -> {
                if (request.getReadableOnly()
                        && permissions.grants().stream().anyMatch(VisibleStatus::readsCopiedKind)) {
                    permissions.requireAny();
                } else {
                    permissions.require(CLUSTER);
                }
            });

    private final PermissionSet permissions;

    VisibleStatus(PermissionSet permissions) {
        this.permissions = permissions;
    }

    private static boolean readsCopiedKind(HeldGrant held) {
        Grant grant = held.grant();
        return grant.getActionsList().contains(AccessAction.ACCESS_ACTION_READ)
                && (grant.getKind() == AccessKind.ACCESS_KIND_SERVICES
                        || grant.getKind() == AccessKind.ACCESS_KIND_CONFIGURATION);
    }

    boolean seesCluster() {
        return permissions.allows(CLUSTER);
    }

    /** Whether the caller may read a service, or one that matches a pattern. */
    boolean readsService(String namespace, String pattern) {
        return permissions.allowsPart(
                RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, namespace, RegionNames.range(pattern)));
    }

    private boolean readsInGroup(String namespace, String group) {
        return permissions.allowsPart(RequiredPermission.read(
                AccessKind.ACCESS_KIND_CONFIGURATION, namespace, RegionNames.range(group + "/*")));
    }

    /** The status of the caller's own services and groups, without the failovers. It copies only the fields that it names. */
    RegionStatusResponse.Builder ownPart(RegionStatusResponse full) {
        RegionStatusResponse.Builder own = RegionStatusResponse.newBuilder()
                .setHeader(full.getHeader())
                .setRegion(full.getRegion())
                .setEvacuated(full.getEvacuated())
                .addAllImports(ownParts(full.getImportsList()));
        full.getLinksList().forEach(link -> own.addLinksBuilder().setRegion(link.getRegion()));
        for (CopyingRegion region : full.getCopyingRegionsList()) {
            List<RegionImport> imports = ownParts(region.getImportsList());
            if (!imports.isEmpty()) {
                own.addCopyingRegions(region.toBuilder().clearImports().addAllImports(imports));
            }
        }
        full.getHomeProblemsList().stream()
                .filter(problem ->
                        !problem.getGroup().isEmpty() && readsInGroup(problem.getNamespace(), problem.getGroup()))
                .forEach(own::addHomeProblems);
        return own;
    }

    private List<RegionImport> ownParts(List<RegionImport> imports) {
        return imports.stream()
                .map(this::ownPart)
                .filter(one -> !Selections.isEmpty(one.getSelection()))
                .toList();
    }

    private RegionImport ownPart(RegionImport whole) {
        String namespace = whole.getNamespace();
        RegionSelection all = whole.getSelection();
        RegionImport.Builder own =
                RegionImport.newBuilder().setNamespace(namespace).setRegion(whole.getRegion());
        RegionSelection.Builder selection = own.getSelectionBuilder();
        all.getServicesList().stream()
                .filter(pattern -> readsService(namespace, pattern))
                .forEach(selection::addServices);
        all.getGroupsList().stream()
                .filter(group -> readsInGroup(namespace, group))
                .forEach(selection::addGroups);
        all.getSecretGroupsList().stream()
                .filter(group -> readsInGroup(namespace, group))
                .forEach(selection::addSecretGroups);
        if (selection.getServicesCount() > 0) {
            own.setServices(withoutError(whole.getServices()));
        }
        if (selection.getGroupsCount() > 0) {
            own.setConfiguration(withoutError(whole.getConfiguration()));
        }
        return own.build();
    }

    /** An error can name the source's addresses, the link's credential and other teams' data. */
    private static CopyStatus withoutError(CopyStatus copy) {
        return copy.getError().isEmpty()
                ? copy
                : copy.toBuilder().setError(HIDDEN).build();
    }

    /** The reason for which a group is held can name and quote its entries, and those of other groups that use them. */
    RegionStatusResponse withoutDetails(RegionStatusResponse full) {
        RegionStatusResponse.Builder status = full.toBuilder();
        Predicate<String> hidden = namespace -> !permissions.allows(
                RequiredPermission.read(AccessKind.ACCESS_KIND_CONFIGURATION, namespace, RegionNames.range("*")));
        List<RegionImport.Builder> copies = new ArrayList<>(status.getImportsBuilderList());
        status.getCopyingRegionsBuilderList().forEach(region -> copies.addAll(region.getImportsBuilderList()));
        for (RegionImport.Builder one : copies) {
            if (one.hasConfiguration() && hidden.test(one.getNamespace())) {
                CopyStatus.Builder copy = one.getConfigurationBuilder();
                List<String> kept = copy.getKeptCount() == 0 ? List.of() : List.of(HIDDEN);
                copy.setError(copy.getError().isEmpty() ? "" : HIDDEN)
                        .clearKept()
                        .addAllKept(kept);
            }
        }
        status.getFailoversBuilderList().stream()
                .filter(one -> !readsService(one.getNamespace(), one.getService()))
                .forEach(VisibleStatus::hideNames);
        status.clearWithoutFailoverNames();
        for (String name : full.getWithoutFailoverNamesList()) {
            int slash = name.indexOf('/');
            if (readsService(name.substring(0, slash), name.substring(slash + 1))) {
                status.addWithoutFailoverNames(name);
            }
        }
        return status.build();
    }

    /** The service stays in the list, so that an evacuation that has not moved it does not look complete. */
    private static void hideNames(FailoverStatus.Builder one) {
        UnaryOperator<String> shown = target -> RegionNames.standby(target) == null ? target : "a standby";
        List<String> targets = one.getTargetsList().stream().map(shown).toList();
        List<String> problems = one.getProblemsCount() == 0 ? List.of() : List.of(HIDDEN);
        one.setService("(hidden)")
                .clearTargets()
                .addAllTargets(targets)
                .clearProblems()
                .addAllProblems(problems);
        List<String> unserved = Collections.nCopies(one.getUnservedSubsetsCount(), "(hidden)");
        one.clearUnservedSubsets().addAllUnservedSubsets(unserved);
        if (one.hasActive()) {
            one.getActiveBuilder()
                    .setTarget(shown.apply(one.getActive().getTarget()))
                    .clearSubsets()
                    .clearReason();
        }
    }
}
