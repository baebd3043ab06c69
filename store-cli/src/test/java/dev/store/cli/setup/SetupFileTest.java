package dev.store.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.Quota;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetupApproval;
import dev.store.api.v1.SetupKind;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the reading and writing of setup files. */
class SetupFileTest {
    private static final String FILE = """
            roles:
              "007": []
              pay:
                - {actions: [read, approve], kind: configuration, namespace: "*", name: pay/*}
                - {actions: [read], kind: keys, name: "a: \\"b\\" #\\u0085"}
                - {actions: [read], kind: keys, name_base64: /wAq}
                - {actions: [write], kind: locks, from: a, to: b}
                - {actions: [read], kind: cluster}
            users:
              anonymous:dns: [pay, "null"]
            quotas:
              shop:
                keys: 100000
                bytes: 1025MiB
            approvals:
              shop:
                "*": {}
                old:
                  references: false
            services:
              shop:
                pay:
                  protect: 0
                  protect-hold: 0h
                  balancing: peak-ewma
                  zone-preference: false
                  default-version: "1.10"
                  eject-after: -1
                  eject-for: 1500ms
                  failover: [service:spare, us]""";

    private static String written(SetupFile file) {
        return String.join("\n", YamlText.document(file.document()));
    }

    @Test
    void fileIsWrittenAsItWasReadFromYamlJsonOrWindowsLines() {
        SetupFile file = SetupFile.parse("f", FILE);

        assertThat(written(file)).isEqualTo(FILE);
        assertThat(SetupFile.parse("f", file.document().toString())).isEqualTo(file);
        assertThat(SetupFile.parse("f", "\uFEFF" + FILE.replace("\n", "\r\n"))).isEqualTo(file);
        assertThat(file.items()
                        .get(1)
                        .getRole()
                        .getGrants(0)
                        .getNames()
                        .getPrefix()
                        .toStringUtf8())
                .isEqualTo("pay/");
        assertThat(file.items().getLast().getPolicy().getOutliers().getEjectionMs())
                .isEqualTo(1_500);
    }

    @Test
    void exportedNameThatEndsInAStarDoesNotBecomeAPrefix() {
        Grant grant = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .setNames(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8("a*")))
                .build();

        KeySpan span = GrantFields.read(
                        YamlValue.parse("f", GrantFields.write(grant).toString()))
                .getNames()
                .getSpan();
        assertThat(List.of(span.getStart().toStringUtf8(), span.getEnd().toStringUtf8()))
                .containsExactly("a*", "a*\0");
    }

    @Test
    void pruningCoversOnlyTheSectionsAndTheNamespaceOfTheFile() {
        SetupFile file = SetupFile.parse("f", "namespace: shop\nservices: {}");

        assertThat(file.request(true).getPruneList()).containsExactly(SetupKind.SETUP_KIND_POLICY);
        assertThat(file.request(true).getNamespace()).isEqualTo("shop");
        assertThat(file.request(false).getPruneList()).isEmpty();
    }

    @Test
    void everyFieldOfTheMessagesHasAKey() {
        Map.of(
                        SettingFields.QUOTA,
                        Quota.getDescriptor(),
                        SettingFields.APPROVAL,
                        SetupApproval.getDescriptor(),
                        SettingFields.POLICY,
                        ServicePolicy.getDescriptor())
                .forEach((settings, message) -> assertThat(settings.fields())
                        .extracting(SettingFields.Field::path)
                        .containsExactlyInAnyOrderElementsOf(paths(message).toList()));
    }

    private static Stream<String> paths(Descriptor message) {
        return message.getFields().stream()
                .flatMap(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                        ? paths(field.getMessageType()).map(inner -> field.getName() + "." + inner)
                        : Stream.of(field.getName()));
    }

    @Test
    void mistakeIsNamedWithItsLine() {
        Map.ofEntries(
                        Map.entry("# nothing", "f: empty"),
                        Map.entry("{}", "no sections"),
                        Map.entry("roles:", "line 1: roles: no value"),
                        Map.entry("role: {}", "unknown key \"role\""),
                        Map.entry("users:\n  ann: []\n  ann: [a]", "line 3: users: \"ann\" is there twice"),
                        Map.entry("users:\n  ann: hunter2", "line 2: users.ann: a single value (expected: a list"),
                        Map.entry(
                                "roles:\n  a:\n  - {actions: [read], kind: keys, nmae: x}",
                                "line 3: roles.a: unknown key \"nmae\""),
                        Map.entry("roles: {a: [{actions: [read], kind: keys, name: ''}]}", "roles.a.name: no value"),
                        Map.entry("roles: {a: [{actions: [read], kind: access, namespace: x}]}", "has no namespace"),
                        Map.entry("roles: {a: [{actions: [raed], kind: keys}]}", "\"raed\" (expected: one of read,"),
                        Map.entry("approvals:\n  shop:\n    *: {}", "quotes around a name that starts with *"),
                        Map.entry(
                                "services: {shop: {pay: {eject-for: soon}}}", "services.shop.pay.eject-for: \"soon\""),
                        Map.entry("services:\n  shop:\n    pay:", "line 3: services.shop.pay: no value"),
                        Map.entry("namespace: shop\nquotas: {bank: {keys: 1}}", "outside of namespace shop"),
                        Map.entry("roles: {}\n---\nusers: {}", "one YAML document"))
                .forEach((text, message) -> assertThatIllegalArgumentException()
                        .as(text)
                        .isThrownBy(() -> SetupFile.parse("f", text))
                        .withMessageContaining(message));
    }
}
