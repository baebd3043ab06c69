package dev.store.server.testing;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.ConfigMessages.typed;

import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigType;
import dev.store.server.testing.TestCluster.Node;
import java.time.Duration;

/** Shortcuts for the gRPC calls of the configuration service. */
public final class ConfigCalls {
    private ConfigCalls() {}

    public static ConfigGrpc.ConfigBlockingStub config(Node node) {
        return ConfigGrpc.newBlockingStub(node.channel()).withDeadlineAfter(Duration.ofSeconds(20));
    }

    public static ConfigDraft.Builder text(String entry, String content) {
        return typed(entry, ConfigType.CONFIG_TYPE_TEXT, content);
    }

    public static ConfigPublishResponse publish(Node node, ConfigDraft.Builder... drafts) {
        return config(node).publish(release(drafts));
    }

    public static ConfigEntry get(Node node, String entry) {
        return config(node)
                .get(ConfigGetRequest.newBuilder().setKey(key(entry)).build())
                .getEntry();
    }

    public static String content(Node node, String entry) {
        return get(node, entry).getContent().toStringUtf8();
    }

    public static String contentOf(Node node, String entry, long version) {
        return config(node)
                .get(ConfigGetRequest.newBuilder()
                        .setKey(key(entry))
                        .setVersion(version)
                        .build())
                .getEntry()
                .getContent()
                .toStringUtf8();
    }

    public static String seenBy(Node node, String entry, ConfigInstance.Builder instance) {
        return config(node)
                .get(ConfigGetRequest.newBuilder()
                        .setKey(key(entry))
                        .setSeenBy(instance)
                        .build())
                .getEntry()
                .getContent()
                .toStringUtf8();
    }

    public static ConfigInstance.Builder instance(String id) {
        return ConfigInstance.newBuilder().setId(id);
    }
}
