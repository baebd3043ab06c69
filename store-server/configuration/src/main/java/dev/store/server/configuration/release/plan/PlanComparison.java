package dev.store.server.configuration.release.plan;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.internal.Sha256;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigType;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes that make a namespace match a source, and the entries and schemas that are left as they are. */
final class PlanComparison {
    private final PlanSource source;
    private final Predicate<ConfigKey> wasSecret;
    private final NavigableMap<String, ConfigPlanItem> entries = new TreeMap<>();
    private final NavigableMap<String, ConfigPlanItem> schemas = new TreeMap<>();
    private final NavigableMap<String, ConfigPlanItem> ignored = new TreeMap<>();
    private int unchanged;

    /**
     * @param present the newest versions that the source {@linkplain PlanSource#covers covers}, by name; they need no content,
     *     and a secret without a checksum counts as different
     * @param wasSecret whether a deleted entry is still marked as a secret
     */
    PlanComparison(
            PlanSource source,
            Map<String, ConfigEntry> present,
            Map<String, ConfigSchema> presentSchemas,
            Predicate<ConfigKey> wasSecret) {
        this.source = source;
        this.wasSecret = wasSecret;
        source.requireFound(present.keySet(), presentSchemas.keySet());
        source.drafts().forEach((name, draft) -> compare(name, draft, present.get(name)));
        source.withheld().forEach((name, draft) -> withheld(name, draft, present.get(name)));
        present.forEach((name, entry) -> {
            if (!source.has(name)) {
                onlyInTarget(name, entry);
            }
        });
        source.schemas()
                .forEach((name, schema) ->
                        compare(name, schema, presentSchemas.getOrDefault(name, ConfigSchema.getDefaultInstance())));
        presentSchemas.forEach((name, schema) -> {
            if (!source.schemas().containsKey(name)) {
                onlyInTarget(name, schema);
            }
        });
    }

    private void compare(String name, ConfigDraft wanted, @Nullable ConfigEntry present) {
        if (present == null) {
            create(name, wanted);
        } else if (present.getSecret() && !source.mayChangeSecret(name)) {
            ignoreSecret(wanted, present);
        } else {
            ConfigDraft old = ItemText.metadata(present);
            ConfigDraft draft = merged(wanted, old, source.isNamedSecret(name));
            boolean differs = !checksum(wanted.getContent()).equals(present.getChecksum())
                    || choosesFormat(wanted, old)
                    || !metadata(draft).equals(metadata(old));
            unchanged += differs ? 0 : 1;
            if (differs || source.draftsOnly()) {
                entries.put(name, item(differs ? Action.ACTION_UPDATE : Action.ACTION_UNCHANGED, draft, old));
            }
        }
    }

    private void create(String name, ConfigDraft wanted) {
        boolean secret = wanted.getSecret() || source.isNamedSecret(name);
        boolean again = !secret && wasSecret.test(wanted.getKey());
        ConfigDraft draft = wanted.toBuilder()
                .clearContent()
                .setSecret(secret || again)
                .setType(
                        ConfigTypes.isTextType(wanted.getGuessedType())
                                ? ConfigType.CONFIG_TYPE_TEXT
                                : wanted.getType())
                .setExpectedVersion(0)
                .build();
        ConfigPlanItem.Builder item = item(Action.ACTION_CREATE, draft, null).toBuilder();
        if (again) {
            item.addDetails("was a secret when it was deleted, and is one again");
        }
        entries.put(name, item.build());
    }

    private void withheld(String name, ConfigDraft wanted, @Nullable ConfigEntry present) {
        if (source.isNamedSecret(name)) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "secret: the source has no content for " + name + " (expected: a text file)");
        }
        if (present != null && present.getSecret()) {
            ignoreSecret(wanted, present);
        } else if (wanted.getSecret()) {
            String reason = present == null
                    ? "a secret that the target lacks"
                    : "secret in the source, but plain in the target";
            ignore(wanted.getKey(), present == null ? 0 : present.getVersion(), reason, true);
        }
    }

    private void ignoreSecret(ConfigDraft wanted, ConfigEntry present) {
        String reason = wanted.getSecret()
                ? "a secret that --secret does not name"
                : "secret in the target, but plain in the source";
        ignore(wanted.getKey(), present.getVersion(), reason, !wanted.getSecret());
    }

    /** @param version that of the target; 0 if it lacks the entry */
    private void ignore(ConfigKey key, long version, String reason, boolean differs) {
        ignored.put(
                PlanSource.name(key),
                ConfigPlanItem.newBuilder()
                        .setKey(key)
                        .setExpected(version)
                        .setAction(Action.ACTION_IGNORE)
                        .setReason(reason)
                        .setDiffers(differs)
                        .build());
    }

    private static ConfigPlanItem item(Action action, ConfigDraft draft, @Nullable ConfigDraft before) {
        return ConfigPlanItem.newBuilder()
                .setKey(draft.getKey())
                .setAction(action)
                .setExpected(draft.getExpectedVersion())
                .setDraft(draft)
                .addAllDetails(ItemText.details(draft, before))
                .build();
    }

    /** Whether the source states a format that the target has only guessed. Malformed content is then rejected. */
    private static boolean choosesFormat(ConfigDraft wanted, ConfigDraft old) {
        return !wanted.getKeepType()
                && !wanted.getKeepMetadata()
                && !ConfigTypes.isTextType(wanted.getGuessedType())
                && ConfigTypes.isTextType(old.getGuessedType());
    }

    /** Fills in the metadata that the source does not state. */
    private static ConfigDraft merged(ConfigDraft wanted, ConfigDraft old, boolean named) {
        boolean keepAll = wanted.getKeepMetadata();
        // A guessed format follows the content, so two equal guesses are the same format.
        boolean keepType = keepAll
                || wanted.getKeepType()
                || (wanted.getType() == old.getType() && !choosesFormat(wanted, old))
                || (ConfigTypes.isTextType(old.getGuessedType()) && old.getGuessedType() == wanted.getGuessedType());
        return ConfigDraft.newBuilder()
                .setKey(wanted.getKey())
                .setType((keepType ? old : wanted).getType())
                .setKeepType(keepType)
                .setDescription((keepAll || wanted.getKeepDescription() ? old : wanted).getDescription())
                .putAllLabels(keepAll || wanted.getKeepLabels() ? old.getLabelsMap() : Map.of())
                .putAllLabels(keepAll ? Map.of() : wanted.getLabelsMap())
                .setSecret(wanted.getSecret() || old.getSecret() || named)
                .setExpectedVersion(old.getExpectedVersion())
                .build();
    }

    private static List<Object> metadata(ConfigDraft draft) {
        return List.of(
                draft.getTypeValue(), draft.getDescription(), new TreeMap<>(draft.getLabelsMap()), draft.getSecret());
    }

    private void onlyInTarget(String name, ConfigEntry entry) {
        if (entry.getSecret() && !source.mayChangeSecret(name)) {
            ignore(entry.getKey(), entry.getVersion(), "a secret that only the target has", true);
        } else if (!source.prune()) {
            ignore(entry.getKey(), entry.getVersion(), "only in the target", true);
        } else if (entry.containsLabels(PlanSource.SYNC_LABEL)) {
            ignore(entry.getKey(), entry.getVersion(), "written by the Kubernetes sync", true);
        } else {
            ConfigDraft old = ItemText.metadata(entry);
            entries.put(name, item(Action.ACTION_DELETE, old, old));
        }
    }

    private void compare(String name, ConfigSchema wanted, ConfigSchema present) {
        if (!present.getSchema().equals(wanted.getSchema())) {
            Action action = present.getRevision() == 0 ? Action.ACTION_CREATE : Action.ACTION_UPDATE;
            schemas.put(
                    name,
                    item(action, wanted, present)
                            .setDiff(ItemText.diff(present.getSchema(), wanted.getSchema()))
                            .build());
        }
    }

    private void onlyInTarget(String name, ConfigSchema present) {
        if (source.prune() && !ignored.containsKey(name)) {
            schemas.put(
                    name,
                    item(Action.ACTION_DELETE, present, present)
                            .setDiff(ItemText.diff(present.getSchema(), ByteString.EMPTY))
                            .build());
        } else {
            ignored.put(
                    "schema " + name,
                    item(Action.ACTION_IGNORE, present, present)
                            .setReason("only in the target")
                            .setDiffers(true)
                            .build());
        }
    }

    private static ConfigPlanItem.Builder item(Action action, ConfigSchema schema, ConfigSchema present) {
        return ConfigPlanItem.newBuilder()
                .setKey(ConfigKey.newBuilder().setGroup(schema.getGroup()).setName(schema.getName()))
                .setSchema(true)
                .setAction(action)
                .setExpected(present.getRevision());
    }

    private static ByteString checksum(ByteString content) {
        return ByteString.copyFrom(Sha256.newDigest().digest(content.toByteArray()));
    }

    /** The changed entries, the changed schemas, and the ignored items. They have no steps, and entries have no diffs. */
    List<ConfigPlanItem> items() {
        return Stream.of(entries, schemas, ignored)
                .flatMap(items -> items.values().stream())
                .toList();
    }

    int unchanged() {
        return unchanged;
    }

    /**
     * Identifies the target, the changes and the versions that they replace. It does not depend on the content of secrets,
     * because it is printed. A pipeline may have stored it, so its derivation must stay the same.
     */
    String id(String namespace) {
        MessageDigest digest = Sha256.newDigest();
        entries.forEach((name, item) -> {
            ConfigDraft wanted = source.draft(name);
            add(
                    digest,
                    List.of(
                            item.getAction().name().substring("ACTION_".length()),
                            name,
                            item.getExpected(),
                            metadata(item.getDraft())),
                    wanted == null || item.getDraft().getSecret() ? ByteString.EMPTY : wanted.getContent());
        });
        schemas.forEach((name, item) -> add(digest, List.of(name, item.getExpected()), source.schema(name)));
        String text = (namespace.isEmpty() ? "default" : namespace) + " "
                + HexFormat.of().formatHex(digest.digest(), 0, 12);
        return HexFormat.of().formatHex(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)), 0, 12);
    }

    private static void add(MessageDigest digest, List<Object> fields, ByteString content) {
        digest.update((fields + " " + content.size() + "\n").getBytes(StandardCharsets.UTF_8));
        digest.update(content.asReadOnlyByteBuffer());
    }
}
