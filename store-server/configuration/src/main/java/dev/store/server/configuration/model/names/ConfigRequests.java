package dev.store.server.configuration.model.names;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigSubscription;
import dev.store.raft.keyspace.request.Requests;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Validates configuration requests before anything is read or proposed. Every error names the field, its value and what
 * was expected.
 */
public final class ConfigRequests {
    private static final String NAME_RULE =
            "1 to " + Limits.CONFIG_NAME_CHARACTERS + " characters of A-Z a-z 0-9 . _ - @, not starting with '.'";

    private ConfigRequests() {}

    public static EntryName entry(String namespace, ConfigKey key) {
        return new EntryName(
                Requests.namespace(namespace), name("key.group", key.getGroup()), name("key.name", key.getName()));
    }

    /** Validates the name of an entry, or of a whole group if the name is empty. */
    public static EntryName entryOrGroup(String namespace, String group, String name) {
        return new EntryName(
                Requests.namespace(namespace), name("group", group), name.isEmpty() ? "" : name("name", name));
    }

    /** Validates a group filter; empty means all groups. */
    public static String groupFilter(String group) {
        return group.isEmpty() ? "" : name("group", group);
    }

    public static String name(String field, String name) {
        boolean valid = !name.isEmpty() && name.length() <= Limits.CONFIG_NAME_CHARACTERS && name.charAt(0) != '.';
        for (int i = 0; valid && i < name.length(); i++) {
            valid = nameCharacter(name.charAt(i));
        }
        if (!valid) {
            throw invalid(field, name, NAME_RULE);
        }
        return name;
    }

    public static boolean nameCharacter(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '_'
                || c == '-'
                || c == '@';
    }

    public static void draft(ConfigDraft draft) {
        if (draft.getContent().size() > Limits.CONFIG_CONTENT_BYTES) {
            throw tooLarge("content", draft.getContent().size() + " bytes", Limits.CONFIG_CONTENT_BYTES);
        }
        if (draft.getTypeValue() < 0 || draft.getTypeValue() > 7) {
            throw invalid("type", String.valueOf(draft.getTypeValue()), "0 to 7");
        }
        if (draft.getPlain() && draft.getSecret()) {
            throw invalid("plain", "true", "not together with secret");
        }
        if (draft.hasSecretType()) {
            throw invalid("secret_type", String.valueOf(draft.getSecretTypeValue()), "only with secret");
        }
        if (draft.getGuessedTypeValue() != 0
                && (draft.getTypeValue() != 0 || !ConfigTypes.isTextType(draft.getGuessedType()))) {
            throw invalid(
                    "guessed_type", String.valueOf(draft.getGuessedTypeValue()), "INI or DOTENV, with the type TEXT");
        }
        if (draft.hasExpectedVersion()) {
            notNegative("expected_version", draft.getExpectedVersion());
        }
        labels(draft.getLabelsMap());
        text("description", draft.getDescription());
    }

    public static void schema(ByteString schema) {
        if (schema.size() > Limits.CONFIG_SCHEMA_BYTES) {
            throw tooLarge("schema", schema.size() + " bytes", Limits.CONFIG_SCHEMA_BYTES);
        }
    }

    /** Requires 1 to 64 distinct entries. */
    public static void distinctEntries(List<EntryName> entries) {
        if (entries.isEmpty()) {
            throw invalid("entries", "0", "1 to " + Limits.CONFIG_RELEASE_ENTRIES);
        }
        if (entries.size() > Limits.CONFIG_RELEASE_ENTRIES) {
            throw tooLarge("entries", String.valueOf(entries.size()), Limits.CONFIG_RELEASE_ENTRIES);
        }
        distinct("entries", entries);
    }

    /** Requires that no name is repeated. */
    public static void distinct(String field, List<EntryName> entries) {
        Set<EntryName> seen = new HashSet<>();
        for (EntryName entry : entries) {
            if (!seen.add(entry)) {
                throw invalid(field, entry.toString(), "each entry at most once");
            }
        }
    }

    /** Validates the author and the comment of a write. */
    public static void authorAndComment(String author, String comment) {
        if (author.length() > Limits.CONFIG_NAME_CHARACTERS) {
            throw tooLarge("author", author.length() + " characters", Limits.CONFIG_NAME_CHARACTERS);
        }
        printable("author", author);
        text("comment", comment);
    }

    public static void labels(Map<String, String> labels) {
        if (labels.size() > Limits.CONFIG_LABELS) {
            throw tooLarge("labels", String.valueOf(labels.size()), Limits.CONFIG_LABELS);
        }
        labels.forEach((name, value) -> {
            boolean valid = !name.isEmpty() && name.length() <= Limits.CONFIG_LABEL_NAME_CHARACTERS;
            for (int i = 0; valid && i < name.length(); i++) {
                valid = nameCharacter(name.charAt(i)) || name.charAt(i) == '/';
            }
            if (!valid) {
                throw invalid(
                        "label",
                        name,
                        "1 to " + Limits.CONFIG_LABEL_NAME_CHARACTERS + " characters of A-Z a-z 0-9 . _ - @ /");
            }
            if (value.length() > Limits.CONFIG_LABEL_VALUE_CHARACTERS) {
                throw invalid(
                        "label " + name,
                        value.length() + " characters",
                        "at most " + Limits.CONFIG_LABEL_VALUE_CHARACTERS);
            }
            printable("label " + name, value);
        });
    }

    public static void text(String field, String text) {
        if (text.length() > Limits.CONFIG_TEXT_CHARACTERS) {
            throw tooLarge(field, text.length() + " characters", Limits.CONFIG_TEXT_CHARACTERS);
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c) && c != '\n' && c != '\t') {
                throw invalid(field, text, "no control characters except line feeds and tabs");
            }
        }
    }

    /**
     * Truncates a subscriber's failure message and replaces its control characters. Rejecting the message instead would
     * close the subscription.
     */
    public static String sanitize(String text) {
        StringBuilder clean = new StringBuilder(text);
        clean.setLength(Math.min(text.length(), Limits.CONFIG_TEXT_CHARACTERS));
        for (int i = 0; i < clean.length(); i++) {
            char c = clean.charAt(i);
            if (Character.isISOControl(c) && c != '\n' && c != '\t') {
                clean.setCharAt(i, ' ');
            }
        }
        return clean.toString();
    }

    private static void printable(String field, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                throw invalid(field, text, "no control characters");
            }
        }
    }

    public static void instanceId(String field, String id) {
        if (id.length() > Limits.CONFIG_INSTANCE_CHARACTERS) {
            throw invalid(field, id.length() + " characters", "at most " + Limits.CONFIG_INSTANCE_CHARACTERS);
        }
        printable(field, id);
    }

    public static void instance(ConfigInstance instance) {
        instanceId("instance.id", instance.getId());
        labels(instance.getLabelsMap());
        if (!instance.getAddress().isEmpty()) {
            CanaryAddresses.address("instance.address", instance.getAddress());
        }
    }

    public static void rule(ConfigGrayRule rule) {
        if (rule.getInstancesCount() > Limits.CONFIG_RULE_INSTANCES) {
            throw tooLarge("rule.instances", String.valueOf(rule.getInstancesCount()), Limits.CONFIG_RULE_INSTANCES);
        }
        if (rule.getCidrsCount() > Limits.CONFIG_RULE_RANGES) {
            throw tooLarge("rule.cidrs", String.valueOf(rule.getCidrsCount()), Limits.CONFIG_RULE_RANGES);
        }
        between("rule.percent", rule.getPercent(), 0, 100);
        labels(rule.getLabelsMap());
        if (rule.getInstancesCount() == 0
                && rule.getLabelsCount() == 0
                && rule.getCidrsCount() == 0
                && rule.getPercent() == 0) {
            throw invalid("rule", "empty", "instances, labels, cidrs or percent");
        }
        rule.getInstancesList().forEach(id -> {
            if (id.isEmpty() || id.length() > Limits.CONFIG_INSTANCE_CHARACTERS) {
                throw invalid(
                        "rule.instances", id.length() + " characters", "1 to " + Limits.CONFIG_INSTANCE_CHARACTERS);
            }
            printable("rule.instances", id);
        });
        rule.getCidrsList().forEach(CanaryAddresses::range);
    }

    public static void retention(ConfigRetention retention) {
        between("retention.max_versions", retention.getMaxVersions(), 0, Limits.CONFIG_VERSIONS_MAX);
        notNegative("retention.max_age_ms", retention.getMaxAgeMs());
    }

    public static void subscription(ConfigSubscription subscription) {
        Requests.namespace(subscription.getNamespace());
        instance(subscription.getInstance());
        notNegative("at_least_revision", subscription.getAtLeastRevision());
        if (subscription.getEntriesCount() > Limits.CONFIG_SUBSCRIPTION_ENTRIES) {
            throw tooLarge(
                    "entries", String.valueOf(subscription.getEntriesCount()), Limits.CONFIG_SUBSCRIPTION_ENTRIES);
        }
        if (subscription.getGroupsCount() > Limits.CONFIG_SUBSCRIPTION_GROUPS) {
            throw tooLarge("groups", String.valueOf(subscription.getGroupsCount()), Limits.CONFIG_SUBSCRIPTION_GROUPS);
        }
        if (subscription.getKnownCount() > Limits.CONFIG_SUBSCRIPTION_KNOWN) {
            throw tooLarge("known", String.valueOf(subscription.getKnownCount()), Limits.CONFIG_SUBSCRIPTION_KNOWN);
        }
        subscription.getGroupsList().forEach(group -> name("groups", group));
        subscription.getEntriesList().forEach(key -> entry(subscription.getNamespace(), key));
        subscription.getKnownList().forEach(known -> {
            entry(subscription.getNamespace(), known.getKey());
            notNegative("known.version", known.getVersion());
        });
    }

    /** Validates a page size; 0 means {@code ifNone}. */
    public static int page(int limit, int ifNone) {
        between("limit", limit, 0, Limits.CONFIG_PAGE_ENTRIES);
        return limit == 0 ? ifNone : limit;
    }

    public static void notNegative(String field, long value) {
        if (value < 0) {
            throw invalid(field, String.valueOf(value), "at least 0");
        }
    }

    public static void between(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw invalid(field, String.valueOf(value), min + " to " + max);
        }
    }

    public static StoreException invalid(String field, String value, String expected) {
        return new StoreException(
                ErrorCode.INVALID_ARGUMENT, field + ": \"" + abbreviate(value) + "\" (expected: " + expected + ")");
    }

    public static StoreException tooLarge(String field, String value, long limit) {
        return new StoreException(ErrorCode.TOO_LARGE, field + ": " + value + " (expected: at most " + limit + ")");
    }

    /** Prepares a value for an error message: replaces control characters and truncates it. */
    public static String abbreviate(String value) {
        StringBuilder safe = new StringBuilder();
        for (int i = 0; i < value.length() && i < 100; i++) {
            char c = value.charAt(i);
            safe.append(Character.isISOControl(c) ? '?' : c);
        }
        return value.length() > 100 ? safe + "…" : safe.toString();
    }
}
