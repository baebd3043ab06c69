package dev.store.cli.configuration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.Sha256;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigSource;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Has the cluster plan a source that does not fit into a member's memory. A <i>round</i> is one plan for a part of the entries.
 *
 * <p>Comparisons first find the unchanged entries, whose content no round needs. The remaining entries usually fit into one round,
 * which then is the plan of the whole source. Otherwise the last round has the schemas and the deletions, and references are checked
 * only when each step is written, because a round cannot see the entries of the others.
 */
final class PlanRounds {
    /** The sizes of a round to try. The first leaves half of a default member's memory for the names of the other entries. */
    private static final List<Integer> ROUND_BYTES = List.of(32 << 20, 8 << 20, 2 << 20);

    /** The memory that a member counts for an entry beyond its draft. */
    private static final int ENTRY_BYTES = 1_000;

    private final PlanClient client;
    private final ConfigSource source;
    private final int roundBytes;
    private final Set<ConfigKey> namedSecrets;

    /** The earliest revision at which the cluster has compared a part of the source. */
    private long revision = Long.MAX_VALUE;

    private PlanRounds(PlanClient client, int roundBytes) {
        this.client = client;
        this.source = client.source();
        this.roundBytes = roundBytes;
        this.namedSecrets = Set.copyOf(source.getNamedSecretsList());
    }

    /** Plans the source at once if it fits, and otherwise in the largest rounds that do. */
    static ChangePlan plan(PlanClient client) {
        for (int attempt = 0; ; attempt++) {
            try {
                return attempt == 0
                        ? client.exchange(client.source(), client.options(), _ -> true)
                        : new PlanRounds(client, ROUND_BYTES.get(attempt - 1)).inRounds();
            } catch (StoreException e) {
                if (e.code() != ErrorCode.RESULT_TOO_LARGE || attempt == ROUND_BYTES.size()) {
                    throw e;
                }
            }
        }
    }

    private ChangePlan inRounds() {
        // An import reports its unchanged entries too.
        Set<ConfigKey> unchanged = source.getDraftsOnly() ? Set.of() : unchanged();
        // Entries with placeholders come last, so that the entries that they refer to exist first.
        Map<Boolean, List<ConfigDraft>> byPlaceholders = source.getDraftsList().stream()
                .filter(draft -> !unchanged.contains(draft.getKey()))
                .collect(Collectors.partitioningBy(
                        draft -> draft.getContent().toStringUtf8().contains("${")));
        List<ConfigDraft> changed = new ArrayList<>(byPlaceholders.get(false));
        changed.addAll(byPlaceholders.get(true));
        List<List<ConfigDraft>> rounds = divide(changed);
        if (rounds.size() > 1 && client.options().getStaged()) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "the changes do not fit into a member's memory for plans (expected: fewer in a staged release; release a part at a time with --group)");
        }
        ConfigPlanRequest options = client.options().toBuilder()
                .setForce(client.options().getForce() || rounds.size() > 1)
                .build();
        List<ChangePlan> plans = new ArrayList<>();
        for (List<ConfigDraft> drafts : rounds.subList(0, rounds.size() - 1)) {
            plans.add(entriesRound(drafts, options));
        }
        plans.add(lastRound(rounds.getLast(), options));
        return joined(plans, unchanged.size());
    }

    /** Named secrets are left to the rounds, because comparing them needs a permission that writing them does not. */
    private Set<ConfigKey> unchanged() {
        List<ConfigDraft> plain = source.getDraftsList().stream()
                .filter(draft -> !namedSecrets.contains(draft.getKey()))
                .toList();
        Set<ConfigKey> unchanged = keys(plain);
        for (List<ConfigDraft> drafts : divide(plain)) {
            entriesRound(drafts, PlanClient.COMPARE).items().forEach(item -> unchanged.remove(item.getKey()));
        }
        return unchanged;
    }

    /** Plans only these entries. Their groups' schemas are sent to validate them, but are changed in the last round. */
    private ChangePlan entriesRound(List<ConfigDraft> drafts, ConfigPlanRequest options) {
        Set<ConfigKey> keys = keys(drafts);
        Set<String> groups = keys.stream().map(ConfigKey::getGroup).collect(Collectors.toSet());
        ConfigSource.Builder part =
                ConfigSource.newBuilder().setDraftsOnly(source.getDraftsOnly()).addAllDrafts(drafts);
        namedSecrets.stream().filter(keys::contains).forEach(part::addNamedSecrets);
        source.getSchemasList().stream()
                .filter(schema -> groups.contains(schema.getGroup()))
                .forEach(part::addSchemas);
        return round(
                part,
                options.toBuilder().setPrune(false).build(),
                item -> !item.getSchema() && keys.contains(item.getKey()));
    }

    /** Plans these entries and all that is not an entry of the source. The other entries are withheld, so that none is pruned. */
    private ChangePlan lastRound(List<ConfigDraft> drafts, ConfigPlanRequest options) {
        if (source.getDraftsOnly()) {
            return entriesRound(drafts, options);
        }
        Set<ConfigKey> others = keys(source.getDraftsList());
        others.removeAll(keys(drafts));
        ConfigSource.Builder part =
                source.toBuilder().clearDrafts().addAllDrafts(drafts).clearNamedSecrets();
        others.forEach(key -> part.addWithheldBuilder().setKey(key));
        namedSecrets.stream().filter(Predicate.not(others::contains)).forEach(part::addNamedSecrets);
        return round(part, options, item -> item.getSchema() || !others.contains(item.getKey()));
    }

    private ChangePlan round(ConfigSource.Builder part, ConfigPlanRequest options, Predicate<ConfigPlanItem> kept) {
        ChangePlan plan = client.exchange(part.build(), options, kept);
        revision = Math.min(revision, plan.revision());
        return plan;
    }

    /** Returns at least one list. */
    private List<List<ConfigDraft>> divide(List<ConfigDraft> drafts) {
        List<List<ConfigDraft>> rounds = new ArrayList<>(List.of(new ArrayList<>()));
        long bytes = 0;
        for (ConfigDraft draft : drafts) {
            int size = draft.getSerializedSize() + ENTRY_BYTES;
            if (bytes > 0 && bytes + size > roundBytes) {
                rounds.add(new ArrayList<>());
                bytes = 0;
            }
            rounds.getLast().add(draft);
            bytes += size;
        }
        return rounds;
    }

    private static Set<ConfigKey> keys(List<ConfigDraft> drafts) {
        return drafts.stream().map(ConfigDraft::getKey).collect(Collectors.toCollection(HashSet::new));
    }

    private ChangePlan joined(List<ChangePlan> plans, int unchanged) {
        List<String> warnings = new ArrayList<>();
        if (plans.size() > 1 && client.options().getMode() != ConfigPlanRequest.Mode.MODE_COMPARE) {
            warnings.add("references are checked only when each step is written, because the changes do not fit into a"
                    + " member's memory for plans");
        }
        plans.forEach(plan -> warnings.addAll(plan.warnings()));
        return new ChangePlan(
                plans.stream().map(ChangePlan::id).reduce(PlanRounds::joinedId).orElseThrow(),
                revision,
                plans.stream()
                        .flatMap(plan -> plan.items().stream())
                        .sorted(Comparator.comparing(ConfigPlanItem::getSchema)
                                .thenComparing(item -> PlanSource.name(item.getKey())))
                        .toList(),
                unchanged + plans.stream().mapToInt(ChangePlan::unchanged).sum(),
                plans.stream().flatMap(plan -> plan.steps().stream()).toList(),
                warnings.stream().distinct().toList(),
                plans.getFirst().release());
    }

    private static String joinedId(String first, String second) {
        byte[] digest = Sha256.newDigest().digest((first + second).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest, 0, 12);
    }
}
