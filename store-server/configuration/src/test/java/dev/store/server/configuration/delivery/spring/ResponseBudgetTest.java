package dev.store.server.configuration.delivery.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every format of a Spring response is built within its budget. */
class ResponseBudgetTest {
    private static SpringResponses.Response respond(String path, String properties, ResponseBudget budget) {
        return new SpringResponses(
                        ConfigRequest.parse(path, false), List.of("g"), CloudPlatform.NONE, SpringResponses.V2, true)
                .compute(new FakeEntries(Map.of("app.properties", properties, "a.conf", "${c}"), budget));
    }

    private static void assertTooLarge(String path, String properties) {
        assertThatThrownBy(() -> respond(path, properties, new ResponseBudget(1 << 20, bytes -> {})))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.RESULT_TOO_LARGE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"app/p", "app-p.properties", "app-p.yml", "app-p.json", "app/p/g/a.conf"})
    void manyShortPropertiesAreRefused(String path) {
        assertTooLarge(path, "a[]=" + "1,".repeat(10_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"app-p.properties", "app-p.yml", "app-p.json", "app/p/g/a.conf"})
    void expandedPlaceholdersAreCharged(String path) {
        assertTooLarge(path, "a=" + "x".repeat(1_000) + "\nb=" + "${a}".repeat(30) + "\nc=" + "${b}".repeat(30));
    }

    @Test
    void theBodyIsCharged() {
        assertTooLarge("app/p", "a=" + "x".repeat(300_000));
    }

    @Test
    void theListenerStopsTheWork() {
        ResponseBudget timedOut = new ResponseBudget(Long.MAX_VALUE, bytes -> {
            throw new CancellationException();
        });

        assertThatThrownBy(() -> respond("app/p", "a=1", timedOut)).isInstanceOf(CancellationException.class);
    }
}
