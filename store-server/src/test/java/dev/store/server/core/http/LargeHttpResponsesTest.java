package dev.store.server.core.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the limit on lists in HTTP responses. */
class LargeHttpResponsesTest {
    @Test
    void aListFailsAsSoonAsItPassesItsLimit() {
        int max = (int) LargeHttpResponses.scaled(3);

        assertThat(LargeHttpResponses.listable(
                        "nodes", Stream.generate(Object::new).limit(max), 3))
                .hasSize(max);
        assertThatThrownBy(() -> LargeHttpResponses.listable("nodes", Stream.generate(Object::new), 3)
                        .toList())
                .hasMessageContaining("nodes in the response: more than " + max);
    }
}
