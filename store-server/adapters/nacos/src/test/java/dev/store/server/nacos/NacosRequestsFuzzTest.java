package dev.store.server.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.StoreException;
import dev.store.api.v1.InstanceState;
import dev.store.server.testing.Fuzz;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/** Fuzzes the parsers of requests. Any input must be accepted, or refused as the client's fault. */
class NacosRequestsFuzzTest {
    private static final NacosSettings SETTINGS = new NacosSettings(Optional.empty(), Map.of(), false);

    private static final String JSON = """
            {"namespace":"public","serviceName":"G@@s","ip":"10.0.0.1","port":80,"weight":0.5,"enabled":true,"clusterName":"c",
            "metadata":{"a":"b\\n","version":"1"},"group":"g","dataId":"a:b","type":"yaml","encryptedDataKey":"k","AppName":"x","app_l":"v"}""";

    private static final String FORM =
            "serviceName=s&groupName=G&ip=h&port=0&enable=false&metadata=a%3D1,b=%E4%B8%80&dataId=d+e&config_tags=t";

    @Test
    void jsonIsAcceptedOrRefused() {
        Function<String, Fields> parser = text -> Fields.ofJson("body", text.getBytes(StandardCharsets.UTF_8));
        translate(parser.apply(JSON));
        fuzz(JSON, text -> translate(parser.apply(text)));
    }

    @Test
    void formsAreAcceptedOrRefused() {
        translate(Fields.ofForm(FORM));
        fuzz(FORM, text -> translate(Fields.ofForm(text)));
    }

    @Test
    void listenersAreAcceptedOrRefused() {
        fuzz(
                "a\2g\2\1b\2g\2" + "f".repeat(32) + "\2dev\1",
                text -> assertThat(LongPolls.parse(SETTINGS, text)).isNotEmpty());
    }

    @Test
    void wildcardsMatchLikeARegularExpression() {
        Fuzz.damage(List.of("a*b*ab", "*ab*"), text -> {
            String pattern = text.replaceAll("[^ab*]", "");
            for (String name : List.of("", "ab", "abab", "aabbab")) {
                if (!pattern.isEmpty() && pattern.length() < 12) {
                    assertThat(ConfigSearch.pattern(pattern, true).test(name))
                            .isEqualTo(name.matches(pattern.replace("*", ".*")));
                }
            }
        });
    }

    private static void fuzz(String sample, Consumer<String> parser) {
        Fuzz.damage(List.of(sample), text -> {
            try {
                parser.accept(text);
            } catch (StoreException e) {
                assertThat(Errors.status(e)).isEqualTo(400);
            }
        });
    }

    private static void translate(Fields request) {
        InstanceForm form = new InstanceForm(ServiceId.of(SETTINGS, request), request);
        InstanceState stored = InstanceState.newBuilder()
                .setInstance(Registry.ofConnection(form, ""))
                .build();
        Fields shown = new Fields(Hosts.of(stored, form.service().groupedName()));
        InstanceForm again = new InstanceForm(form.service(), shown);
        assertThat(again.key()).isEqualTo(form.key());
        assertThat(again.weight())
                .isCloseTo(form.isEnabled() || form.weight() > 0 ? form.weight() : 1, Offset.offset(0.0));
        assertThat(EntryFields.draft(EntryId.of(SETTINGS, request), "x", request, null)
                        .getKey()
                        .getName())
                .hasSizeBetween(1, 128);
        assertThat(ClientInstance.of("10.0.0.1", request.object("labels").strings())
                        .labels())
                .hasSizeLessThanOrEqualTo(32);
    }
}
