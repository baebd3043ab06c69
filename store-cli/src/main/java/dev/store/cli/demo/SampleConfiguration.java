package dev.store.cli.demo;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Publishes and deletes the sample entries, traffic policies and gateway, with a schema and a canary release. */
final class SampleConfiguration {
    /** A later version of an entry, which replaces one string of the version before it. */
    record Edit(String author, String reason, String from, String to) {}

    /** An entry, with its first version and the edits that follow. */
    record Entry(
            String path,
            ConfigType type,
            String author,
            String description,
            String content,
            List<Edit> edits,
            @Nullable String schema,
            @Nullable Edit canary) {
        ConfigKey key() {
            int slash = path.indexOf('/');
            return ConfigKey.newBuilder()
                    .setGroup(path.substring(0, slash))
                    .setName(path.substring(slash + 1))
                    .build();
        }
    }

    static final List<Entry> ENTRIES = SampleFiles.read("entries.yaml", Entry[].class);

    private SampleConfiguration() {}

    /** Publishes the entries that do not exist, so that a repeated run does not repeat their histories. */
    static void fill(SampleCalls calls) {
        List<ConfigKey> existing = calls
                .call(
                        ConfigGrpc.getListMethod(),
                        ConfigListRequest.newBuilder()
                                .setNamespace(calls.namespace())
                                .build())
                .getEntriesList()
                .stream()
                .map(ConfigEntry::getKey)
                .toList();
        for (Entry entry : ENTRIES) {
            if (!existing.contains(entry.key())) {
                create(calls, entry);
            }
        }
    }

    private static void create(SampleCalls calls, Entry entry) {
        String content = entry.content();
        publish(calls, draft(entry, content), entry.author(), "First version");
        for (Edit edit : entry.edits()) {
            content = content.replace(edit.from(), edit.to());
            publish(calls, draft(entry, content), edit.author(), edit.reason());
        }
        if (entry.schema() != null) {
            calls.call(
                    ConfigGrpc.getSetSchemaMethod(),
                    ConfigSetSchemaRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setGroup(entry.key().getGroup())
                            .setName(entry.key().getName())
                            .setSchema(ByteString.copyFromUtf8(entry.schema()))
                            .setAuthor(entry.author())
                            .setComment("Reject fees above 10 percent")
                            .build());
        }
        if (entry.canary() != null) {
            Edit edit = entry.canary();
            calls.call(
                    ConfigGrpc.getStartGrayMethod(),
                    ConfigStartGrayRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setDraft(draft(entry, content.replace(edit.from(), edit.to())))
                            .setRule(ConfigGrayRule.newBuilder().putLabels("zone", "eu-west-1b"))
                            .setAuthor(edit.author())
                            .setComment(edit.reason())
                            .build());
        }
    }

    private static ConfigDraft draft(Entry entry, String content) {
        return ConfigDraft.newBuilder()
                .setKey(entry.key())
                .setType(entry.type())
                .setDescription(entry.description())
                .putLabels("owner", entry.author())
                .setContent(ByteString.copyFromUtf8(content))
                .build();
    }

    private static void publish(SampleCalls calls, ConfigDraft draft, String author, String reason) {
        calls.call(
                ConfigGrpc.getPublishMethod(),
                ConfigPublishRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .addDrafts(draft)
                        .setAuthor(author)
                        .setComment(reason)
                        .build());
    }

    static void clear(SampleCalls calls) {
        for (Entry entry : ENTRIES) {
            calls.callIgnoring(
                    ConfigGrpc.getAbortGrayMethod(),
                    ConfigEndGrayRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setKey(entry.key())
                            .build(),
                    ErrorCode.GRAY_NOT_FOUND,
                    ErrorCode.CONFIG_NOT_FOUND);
            calls.callIgnoring(
                    ConfigGrpc.getDeleteMethod(),
                    ConfigDeleteRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .addDeletions(ConfigDeletion.newBuilder().setKey(entry.key()))
                            .setComment("Remove the sample data")
                            .addAllow(Harm.LOST_PROTECTION.id())
                            .build(),
                    ErrorCode.CONFIG_NOT_FOUND);
        }
        ENTRIES.stream().filter(entry -> entry.schema() != null).forEach(entry -> deleteSchema(calls, entry.key()));
    }

    private static void deleteSchema(SampleCalls calls, ConfigKey key) {
        calls.callIgnoring(
                ConfigGrpc.getDeleteSchemaMethod(),
                ConfigDeleteSchemaRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setGroup(key.getGroup())
                        .setName(key.getName())
                        .build(),
                ErrorCode.SCHEMA_NOT_FOUND);
    }
}
