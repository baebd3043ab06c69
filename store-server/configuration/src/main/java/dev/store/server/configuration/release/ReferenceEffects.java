package dev.store.server.configuration.release;

import com.google.protobuf.Empty;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ChangeSet.Option;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks what one attempt of a write does to references, and keeps that verdict true until the commit.
 *
 * <p>A write that uses an entry is conditional on that entry. The opposite race has no such record: a plan cannot name the entries that
 * begin to use what it replaces. Every write therefore puts a <em>use marker</em> for each target of its references, and a plan is
 * conditional on the markers of its entries. Unrelated writes never conflict with it.
 */
final class ReferenceEffects {
    /** One marker of a group replaces this many of its entries, which keeps a command small. */
    private static final int MARKERS_PER_GROUP = 32;

    private static final ConfigEntry DELETED =
            ConfigEntry.newBuilder().setDeleted(true).build();

    private final Attempt attempt;
    private final ConfigContext context;

    /** The entries, or with an empty name the groups, that the new versions refer to. */
    private final Set<EntryName> targets = new HashSet<>();

    private @Nullable ReferenceCheck checker;
    private List<String> warnings = List.of();

    ReferenceEffects(Attempt attempt) {
        this.attempt = attempt;
        this.context = attempt.context;
    }

    /** Secrets in content that the caller has supplied need no hiding from that caller. */
    ReferenceCheck checker() {
        if (checker == null) {
            ReferenceCheck check = context.references().check(attempt.caller, attempt.view);
            boolean own = attempt.changes.edits().stream()
                    .allMatch(edit -> edit instanceof Edit.Put || edit instanceof Edit.Delete || edit.isSchema());
            checker = own ? check.ofOwnDrafts() : check;
        }
        return checker;
    }

    void check(List<Effect> effects, @Nullable Staging staging) {
        if (staging != null && !staging.isLastStep()) {
            return;
        }
        Map<EntryName, ConfigEntry> proposed = new HashMap<>(staging == null ? Map.of() : staging.earlierVersions());
        effects.forEach(effect -> received(effect).ifPresent(version -> proposed.put(effect.name(), version)));
        if (proposed.isEmpty()) {
            return;
        }
        warnings = attempt.harms.addReferences(checker(), proposed, this::mayBeUnresolved);
        checker().guard(attempt.command);
        if (attempt.changes.has(Option.PLANNED)) {
            requireNoNewUsers(
                    proposed.keySet().stream().filter(name -> !isNew(name)).toList());
        }
        proposed.keySet()
                .forEach(name -> checker()
                        .references(name, proposed::get)
                        .forEach(reference -> targets.add(reference.indexKey())));
    }

    /** The version that an effect gives to subscribers which did not get it before. */
    private Optional<ConfigEntry> received(Effect effect) {
        if (effect instanceof Effect.Version made) {
            return Optional.of(made.version());
        } else if (effect instanceof Effect.Step step && step.canary() == null) {
            boolean promoted = step.step().getAction() == ConfigCanaryStep.Action.ACTION_PROMOTED;
            long number = promoted ? step.version().getVersion() : step.before().newestNumber();
            return Optional.of(
                    number == 0
                            ? DELETED
                            : context.secrets()
                                    .open(attempt.stored, step.name(), attempt.stored.version(step.name(), number)));
        }
        return Optional.empty();
    }

    /** A new entry may precede its targets, unless it is part of a plan, or Spring clients get it without asking for it. */
    private boolean mayBeUnresolved(EntryName name) {
        return isNew(name)
                && (attempt.changes.has(Option.PLANNED)
                        ? attempt.changes.has(Option.NEW_MAY_BE_UNRESOLVED)
                        : !name.group().equals(SpringNames.DEFAULT_GROUP)
                                && !SpringNames.DEFAULT_LABELS.contains(name.group()));
    }

    private boolean isNew(EntryName name) {
        return context.view().entry(name) == null;
    }

    private void requireNoNewUsers(List<EntryName> replaced) {
        if (replaced.isEmpty()) {
            return;
        } else if (!context.hasStagedReleases()) {
            // The members of the previous release write no markers.
            attempt.command.whenNonePutAfter(RecordKey.of(RecordKind.CONFIG), attempt.view.revision());
            return;
        }
        replaced.stream()
                .flatMap(name -> Stream.of(name, name.wholeGroup(), new EntryName(name.namespace(), Reference.ANY, "")))
                .distinct()
                .forEach(name ->
                        attempt.command.whenNotPutAfter(name.key(RecordKind.CONFIG_USE), attempt.view.revision()));
    }

    /** Puts the use markers. Only an existing target gets one, so their number is bounded. */
    void markUses() {
        if (!context.hasStagedReleases()) {
            return;
        }
        targets.stream()
                .filter(this::exists)
                .sorted()
                .collect(Collectors.groupingBy(EntryName::wholeGroup))
                .forEach((group, names) -> {
                    for (EntryName name : names.size() > MARKERS_PER_GROUP ? List.of(group) : names) {
                        attempt.command.put(name.key(RecordKind.CONFIG_USE), Empty.getDefaultInstance());
                    }
                });
    }

    private boolean exists(EntryName target) {
        EntryName next = context.view().entriesAfter(target, true).ceilingKey(target);
        return target.group().equals(Reference.ANY)
                || (next != null && target.equals(target.name().isEmpty() ? next.wholeGroup() : next));
    }

    List<String> warnings() {
        return warnings;
    }
}
