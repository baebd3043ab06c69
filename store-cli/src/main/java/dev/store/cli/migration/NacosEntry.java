package dev.store.cli.migration;

import static dev.store.cli.migration.HttpCalls.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigType;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.layouts.NacosMetadata;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;

/**
 * An entry of Nacos, as Store would publish it.
 *
 * @param obstacle why it cannot be copied; empty if it can
 */
record NacosEntry(NacosApi.Name name, ConfigDraft draft, NacosStamp stamp, String obstacle) {
    /** @param fields the response of the admin API, which names the metadata alike in all versions */
    static NacosEntry of(NacosApi.Name name, String content, JsonObject fields, NacosStamp stamp, boolean hasBeta) {
        NacosMetadata.Item item = new NacosMetadata.Item(
                field(fields, "type"), field(fields, "desc"), field(fields, "appName"), field(fields, "configTags"));
        ConfigDraft.Builder draft = ConfigDraft.newBuilder()
                .setKey(NacosNames.key(name.group(), name.dataId()))
                .setType(Objects.requireNonNullElse(
                        ConfigText.typeOf(item.type().isEmpty() ? name.dataId() : item.type()),
                        ConfigType.CONFIG_TYPE_TEXT))
                .setContent(ByteString.copyFromUtf8(content))
                .setDescription(item.description())
                .putAllLabels(item.labels())
                .putAllLabels(NacosNames.labels(name.group(), name.dataId()))
                .setSecret(name.dataId().startsWith("cipher-"))
                // The applications already run this content, so a value that a parser could misread is no reason to
                // refuse it.
                .setRestored(true);
        String obstacle = "";
        if (draft.getContent().size() > Limits.CONFIG_CONTENT_BYTES) {
            obstacle = "its " + draft.getContent().size() + " bytes exceed the limit of " + Limits.CONFIG_CONTENT_BYTES;
        } else if (hasBeta) {
            obstacle = "it has a beta release, which you must publish or stop in Nacos";
        } else if (!field(fields, "encryptedDataKey").isBlank()
                && field(fields, "md5").equals(digest("MD5", content))) {
            // Nacos' checksum is that of the stored content.
            obstacle = "Nacos returns it encrypted, because the server lacks its encryption plugin";
        }
        return new NacosEntry(name, (obstacle.isEmpty() ? draft : draft.clearContent()).build(), stamp, obstacle);
    }

    static String digest(String algorithm, String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    String md5() {
        return digest("MD5", draft.getContent().toStringUtf8());
    }

    NacosEntry asText() {
        return new NacosEntry(
                name, draft.toBuilder().setType(ConfigType.CONFIG_TYPE_TEXT).build(), stamp, obstacle);
    }

    NacosEntry withObstacle(String reason) {
        return new NacosEntry(name, draft, stamp, reason);
    }
}
