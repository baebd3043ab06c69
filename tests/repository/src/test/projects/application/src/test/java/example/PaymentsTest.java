package example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.testing.spring.AutoConfigureStore;
import dev.store.testing.spring.ConfigEntry;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@AutoConfigureStore(config = @ConfigEntry(name = "spring/payments.yml", content = "currency: EUR"))
class PaymentsTest {
    @Test
    void paysInTheConfiguredCurrency(@Autowired Payments payments, @Autowired StoreClient store) {
        payments.pay("7", 250);

        assertThat(store.kv().get("orders/7").join().utf8()).contains("250 EUR");
    }
}
