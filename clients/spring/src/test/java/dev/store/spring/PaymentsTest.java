package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.testing.spring.AutoConfigureStore;
import dev.store.testing.spring.ConfigEntry;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

// The example of docs/guides/testing.md.
@SpringBootTest
@AutoConfigureStore(config = @ConfigEntry(name = "spring/payments.yml", content = "limits.max: 250"))
class PaymentsTest {
    @Test
    void readsItsLimitFromStore(@Autowired Payments payments) {
        assertThat(payments.limits().getMax()).isEqualTo(250);
    }
}
