package dev.store.server.regions;

import com.google.protobuf.ByteString;
import dev.store.api.v1.FormerHome;
import dev.store.api.v1.FormerHome.State;
import dev.store.api.v1.GroupHome;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionsGrpc;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.regions.GroupHomes;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionLimits;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Changes the records that say which region is the home of a detached group. Below their feature level, it changes nothing. */
record HomeRecords(RegionContext context) {
    static final Caller JOB = Caller.job("homes");

    /** Whether a group that is not imported can be detached from a region, to take it back or to split it. */
    boolean canDetach(ImportId id, String group, boolean split) {
        GroupHome home = stored(id.namespace(), group);
        return home.getHome().equals(own())
                ? split && GroupHomes.state(home, id.region()) != State.STATE_UNSPECIFIED
                : home.getHome().equals(id.region())
                        && context.regions().home(id.namespace(), group).isEmpty();
    }

    /** Adds to the command of a detach. If the source has already lost the group, its new home keeps it. */
    void detach(RecordCommand command, ImportId id, String group, boolean split) {
        GroupHome home = stored(id.namespace(), group);
        if (split && home.getEpoch() > 0) {
            put(
                    command,
                    GroupHomes.advance(home, home.getHome().equals(own()) ? id.region() : own(), State.STATE_SPLIT));
        } else if (!split && !GroupHomes.excludes(home, id.region())) {
            Requests.between(
                    "detached groups",
                    context.regions().moved().size() + (home.getEpoch() == 0 ? 1 : 0),
                    0,
                    RegionLimits.HOMES);
            put(command, GroupHomes.move(home, id.region(), own(), System.currentTimeMillis()));
        }
    }

    /** Adds to the command of an import. A home that imports its group gives it to the source. */
    void imports(RecordCommand command, ImportId id, String group) {
        GroupHome home = stored(id.namespace(), group);
        if (home.getHome().equals(own())) {
            home = GroupHomes.move(home, own(), id.region(), System.currentTimeMillis());
        }
        if (GroupHomes.names(home, own())) {
            put(command, GroupHomes.advance(home, own(), State.STATE_COPYING));
        }
    }

    /** A feature level takes effect only with a log entry, so a cluster that has been idle since its upgrade gets an empty one. */
    CompletableFuture<?> enable() {
        return isEnabled()
                ? CompletableFuture.completedFuture(true)
                : context.server().records().commit(RecordCommand.by(JOB).build());
    }

    /** Merges what another region knows. A write that meets a concurrent change is left to the next exchange. */
    CompletableFuture<Void> merge(Caller from, List<GroupHome> heard) {
        return heard.isEmpty() ? CompletableFuture.allOf() : enable().thenCompose(_ -> write(from, heard));
    }

    private CompletableFuture<Void> write(Caller from, List<GroupHome> heard) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (GroupHome other : heard) {
            RegionView.Stored<GroupHome> before = context.regions().moved(other.getNamespace(), other.getGroup());
            Optional<String> source = context.regions().home(other.getNamespace(), other.getGroup());
            boolean concerned = GroupHomes.names(other, own())
                    || source.filter(region -> GroupHomes.names(other, region)).isPresent();
            boolean fits = context.regions().moved().size() + writes.size() < RegionLimits.HOMES;
            GroupHome after = GroupHomes.merge(before.value(), other);
            if (GroupHomes.state(after, own()) != State.STATE_UNSPECIFIED) {
                after = GroupHomes.advance(
                        after, own(), source.isPresent() ? State.STATE_COPYING : State.STATE_READ_ONLY);
            }
            if (isEnabled() && (before.revision() > 0 || (concerned && fits)) && !after.equals(before.value())) {
                writes.add(write(from, before, after));
            }
        }
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> write(Caller from, RegionView.Stored<GroupHome> before, GroupHome after) {
        ByteString key = RegionView.homeKey(after.getGroup());
        RecordCommand command = RecordCommand.by(JOB.in(after.getNamespace()))
                .whenModifiedAt(key, before.revision())
                .put(key, after);
        return context.server().records().commitAndAwaitViews(command.build()).thenAccept(result -> {
            if (result.getTxn().getSucceeded()
                    && !after.getHome().equals(before.value().getHome())) {
                context.server()
                        .authorizer()
                        .recordAdminAction(
                                from.in(after.getNamespace()),
                                RegionsGrpc.getExchangeMethod().getFullMethodName(),
                                after,
                                result.getRevision());
            }
        });
    }

    /** Fails unless the homes from another region are fit to be stored. */
    static List<GroupHome> validated(List<GroupHome> homes) {
        Requests.between("homes", homes.size(), 0, RegionLimits.HOMES);
        for (GroupHome home : homes) {
            if (!Requests.namespace(home.getNamespace()).equals(home.getNamespace())) {
                throw Requests.invalid("homes.namespace: empty (expected: a name)");
            }
            Selections.validated(
                    RegionSelection.newBuilder().addGroups(home.getGroup()).build());
            RegionNames.region("homes.home", home.getHome());
            Requests.between("homes.epoch", home.getEpoch(), 1, Long.MAX_VALUE / 2);
            Requests.between("homes.former", home.getFormerCount(), 0, 2 * RegionLimits.LINKS);
            for (FormerHome former : home.getFormerList()) {
                RegionNames.region("homes.former.region", former.getRegion());
                Requests.between("homes.former.epoch", former.getEpoch(), 1, home.getEpoch());
            }
        }
        return homes;
    }

    private GroupHome stored(String namespace, String group) {
        return context.regions().moved(namespace, group).value().toBuilder()
                .setNamespace(namespace)
                .setGroup(group)
                .build();
    }

    private void put(RecordCommand command, GroupHome home) {
        if (isEnabled()) {
            ByteString key = RegionView.homeKey(home.getGroup());
            command.whenModifiedAt(
                            key,
                            context.regions()
                                    .moved(home.getNamespace(), home.getGroup())
                                    .revision())
                    .put(key, home);
        }
    }

    boolean isEnabled() {
        return context.server().replica().featureLevel() >= FeatureLevel.STAGED_RELEASES && !own().isEmpty();
    }

    private String own() {
        return context.regions().own();
    }
}
