package dev.store.cli.setup;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and writes a grant of a setup file, with the words of {@code store role grant}. */
final class GrantFields {
    /** The suffix of a key whose value is not UTF-8. */
    private static final String BASE64 = "_base64";

    private static final List<String> KEYS = List.of(
            "actions", "kind", "namespace", "name", "from", "to", "name" + BASE64, "from" + BASE64, "to" + BASE64);
    private static final Map<String, AccessKind> KINDS = SettingFields.words(AccessKind.values(), "ACCESS_KIND_");
    private static final Map<String, AccessAction> ACTIONS =
            SettingFields.words(AccessAction.values(), "ACCESS_ACTION_");
    private static final ByteString STAR = ByteString.copyFromUtf8("*");
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private GrantFields() {}

    static Grant read(YamlValue value) {
        Map<String, YamlValue> fields = value.fields(KEYS);
        YamlValue kind = fields.get("kind");
        YamlValue actions = fields.get("actions");
        if (kind == null || actions == null) {
            throw value.invalid(
                    kind == null ? "no kind" : "no actions",
                    "a grant such as {actions: [read], kind: keys, name: app/*}");
        }
        Grant.Builder grant = Grant.newBuilder().setKind(kind.oneOf(KINDS));
        actions.list().stream().map(action -> action.oneOf(ACTIONS)).distinct().forEach(grant::addActions);
        if ((grant.getKind() == AccessKind.ACCESS_KIND_CLUSTER || grant.getKind() == AccessKind.ACCESS_KIND_ACCESS)
                && fields.size() > 2) {
            throw value.invalid("the kind " + kind.text() + " has no namespace and no names", "only actions and kind");
        }
        Optional.ofNullable(fields.get("namespace")).ifPresent(namespace -> grant.setNamespace(namespace.text()));
        ByteString name = bytes(fields, "name");
        ByteString from = bytes(fields, "from");
        ByteString to = bytes(fields, "to");
        if (!from.isEmpty() || !to.isEmpty()) {
            if (!name.isEmpty()) {
                throw value.invalid("a name and a range", "name, or from and to");
            }
            grant.getNamesBuilder().setSpan(KeySpan.newBuilder().setStart(from).setEnd(to));
        } else if (name.endsWith(STAR)) {
            grant.getNamesBuilder().setPrefix(name.substring(0, name.size() - 1));
        } else if (!name.isEmpty()) {
            grant.getNamesBuilder().setKey(name);
        }
        return grant.build();
    }

    /** Empty if the key is absent. */
    private static ByteString bytes(Map<String, YamlValue> fields, String key) {
        YamlValue text = fields.get(key);
        YamlValue encoded = fields.get(key + BASE64);
        if (encoded == null) {
            return text == null ? ByteString.EMPTY : ByteString.copyFromUtf8(text.text());
        }
        if (text != null) {
            throw encoded.invalid("together with " + key, "one of them");
        }
        return encoded.as(GrantFields::decode, "Base64");
    }

    private static @Nullable ByteString decode(String base64) {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    static JsonObject write(Grant grant) {
        JsonObject fields = new JsonObject();
        fields.add(
                "actions",
                SettingFields.array(grant.getActionsList().stream()
                        .map(action -> SettingFields.word(ACTIONS, action))
                        .toList()));
        fields.addProperty("kind", SettingFields.word(KINDS, grant.getKind()));
        put(fields, "namespace", grant.getNamespaceBytes());
        KeySelector names = grant.getNames();
        if (names.hasKey() && (names.getKey().isEmpty() || names.getKey().endsWith(STAR))) {
            // As a name, it would cover more.
            put(fields, "from", names.getKey());
            put(fields, "to", names.getKey().concat(ZERO));
        } else {
            put(fields, "name", names.hasPrefix() ? names.getPrefix().concat(STAR) : names.getKey());
            put(fields, "from", names.getSpan().getStart());
            put(fields, "to", names.getSpan().getEnd());
        }
        return fields;
    }

    private static void put(JsonObject fields, String key, ByteString value) {
        if (!value.isValidUtf8()) {
            fields.addProperty(key + BASE64, Base64.getEncoder().encodeToString(value.toByteArray()));
        } else if (!value.isEmpty()) {
            fields.addProperty(key, value.toStringUtf8());
        }
    }
}
