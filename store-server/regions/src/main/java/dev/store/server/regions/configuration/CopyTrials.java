package dev.store.server.regions.configuration;

import com.google.common.collect.Maps;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigRelease.State;
import dev.store.api.v1.ConfigStages;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.LocalRead;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.staged.ReleaseRecords;
import dev.store.server.discovery.regions.ImportFence;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tries the staged releases of a home on this region's own instances, and reports the outcome. It keeps no state of its own: the last
 * version of each entry tells whether a copy is being tried, or has failed, so a new leader continues where the old one stopped.
 */
record CopyTrials(ConfigContext context, ImportFence fence) {
    /**
     * The local release that has tried, or is trying, some copied versions.
     *
     * @param versions the versions of the home that it has, and that are still waiting to be copied
     * @param current whether these are all of its versions, so that the home has replaced none
     */
    record Trial(StagedRelease release, Set<EntryName> versions, boolean current) {
        boolean hasFailed() {
            return release.value().getState() == State.STATE_ABORTED;
        }
    }

    /** The local releases that hold the last version of an entry that has pending changes, and that have not been promoted. It blocks. */
    List<Trial> of(Map<EntryName, ConfigEntry> pending) {
        return read(stored -> pending.keySet().stream()
                .flatMap(name -> last(stored, name).filter(ConfigEntry::getGray).stream())
                .filter(version -> version.getRelease() != 0)
                .map(ConfigEntry::getRelease)
                .distinct()
                .flatMap(id -> stored.release(fence.id().namespace(), id).stream())
                .map(release -> trial(stored, release, pending))
                .toList());
    }

    private Trial trial(ConfigKeyspaceReader stored, StagedRelease release, Map<EntryName, ConfigEntry> pending) {
        List<EntryName> names = stored.changes(release).stream()
                .filter(change -> !change.hasSchema())
                .map(change -> EntryName.of(release.namespace(), change.getKey()))
                .toList();
        Set<EntryName> same = names.stream()
                .filter(name -> pending.containsKey(name)
                        && last(stored, name)
                                .filter(tried -> tried.getOrigin()
                                        .equals(pending.get(name).getOrigin()))
                                .isPresent())
                .collect(Collectors.toSet());
        return new Trial(
                release,
                same,
                same.size() == names.size()
                        && release.value().getAppliedSteps() == release.value().getSteps());
    }

    private static Optional<ConfigEntry> last(ConfigKeyspaceReader stored, EntryName name) {
        return stored.find(name).flatMap(head -> stored.findVersion(name, head.getLastVersion()));
    }

    /**
     * The stages in which to take some versions: those of the newest staged release among them, or of a failed trial of their content. The first copy of a group, and one that an
     * operator has accepted, take none. A gate command runs only at home.
     */
    @Nullable
    ConfigStages stages(Map<EntryName, ConfigEntry> pending) {
        return pending.entrySet().stream()
                .filter(next -> next.getValue().hasStages()
                        && !fence.isAccepted(next.getKey().group())
                        && hasEntries(next.getKey().wholeGroup()))
                .filter(next -> !isCopied(next.getKey(), next.getValue()))
                .map(Map.Entry::getValue)
                .max(Comparator.comparing(
                                (ConfigEntry version) -> version.getStages().getStagesCount() > 0)
                        .thenComparingLong(version -> version.getOrigin().getRevision()))
                .map(ConfigEntry::getStages)
                .or(() -> stagesOfFailed(pending))
                .map(stages -> stages.toBuilder().clearGated().build())
                .orElse(null);
    }

    /** The stages of a trial that did not pass one of these contents. A rollback at the home, where it did pass, can bring it back. */
    private Optional<ConfigStages> stagesOfFailed(Map<EntryName, ConfigEntry> pending) {
        Map<EntryName, ConfigEntry> open = Maps.filterEntries(
                pending,
                next -> !next.getValue().getDeleted()
                        && !fence.isAccepted(next.getKey().group())
                        && !isCopied(next.getKey(), next.getValue()));
        return read(stored -> stored.releases(fence.id().namespace()).stream()
                .filter(release -> release.value().getState() == State.STATE_ABORTED
                        && !release.value().getHome().isEmpty())
                .filter(release -> stored.changes(release).stream()
                        .filter(change -> !change.hasSchema())
                        .anyMatch(change -> {
                            EntryName name = EntryName.of(release.namespace(), change.getKey());
                            ConfigEntry next = open.get(name);
                            return next != null
                                    && stored.findVersion(name, change.getVersion())
                                            .filter(ConfigEntry::getGray)
                                            .filter(tried -> context.secrets()
                                                    .open(stored, name, tried)
                                                    .getContent()
                                                    .equals(next.getContent()))
                                            .isPresent();
                        }))
                .map(release -> release.value().getStages())
                .findFirst());
    }

    /** What the trials that have promoted some versions say about them, such as that no instance has checked them. */
    String remark(Set<EntryName> promoted) {
        List<Long> ids = promoted.stream()
                .flatMap(name -> Stream.ofNullable(context.view().entry(name)))
                .flatMap(state -> Stream.ofNullable(state.current()))
                .map(ConfigEntry::getRelease)
                .filter(id -> id != 0)
                .distinct()
                .toList();
        return ids.isEmpty()
                ? ""
                : read(stored -> ids.stream()
                        .flatMap(id -> stored.release(fence.id().namespace(), id).stream())
                        .map(release -> release.value().getStatus())
                        .filter(status -> !status.isEmpty())
                        .findFirst()
                        .orElse(""));
    }

    /**
     * The versions of ordinary publications that need not wait for a staged release. Each directly follows the version that this region
     * has, so it cannot contain a change of a release that has not passed here.
     */
    Map<EntryName, ConfigEntry> independent(Map<EntryName, ConfigEntry> pending) {
        Set<Long> bound = pending.entrySet().stream()
                .filter(next -> next.getValue().hasStages() || !follows(next.getKey(), next.getValue()))
                .map(next -> next.getValue().getOrigin().getRevision())
                .collect(Collectors.toSet());
        return Maps.filterValues(
                pending, version -> !bound.contains(version.getOrigin().getRevision()));
    }

    private boolean follows(EntryName name, ConfigEntry version) {
        EntryState state = context.view().entry(name);
        ConfigEntry current = state == null ? null : state.current();
        return (state == null || state.canary() == null)
                && version.getOrigin().getVersion()
                        == (current == null ? 0 : current.getOrigin().getVersion()) + 1;
    }

    private boolean hasEntries(EntryName group) {
        EntryName first = context.view().entriesAfter(group, true).ceilingKey(group);
        return first != null && first.wholeGroup().equals(group);
    }

    private boolean isCopied(EntryName name, ConfigEntry version) {
        EntryState state = context.view().entry(name);
        ConfigEntry current = state == null ? null : state.current();
        return version.getDeleted()
                ? current == null
                : current != null && current.getOrigin().equals(version.getOrigin());
    }

    /** The versions that an unfinished trial holds, without their content. */
    List<ConfigEntry> versions(Trial trial) {
        return context.view().entriesOf(trial.release().id()).stream()
                .flatMap(state -> Stream.ofNullable(state.canary()))
                .map(EntryVersion::entry)
                .toList();
    }

    /** Ends a trial whose versions the home has replaced. It blocks. */
    void supersede(Trial trial) {
        var _ = new ReleaseRecords(context)
                .abort(trial.release().id(), "region " + fence.id().region() + " has newer versions")
                .join();
    }

    private <T> T read(Function<ConfigKeyspaceReader, T> read) {
        return context.records()
                .reads()
                .large(LocalRead.at(context.records().reached()), view -> read.apply(new ConfigKeyspaceReader(view)))
                .join();
    }
}
