package example;

import dev.store.api.client.StoreClient;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** An application that takes its configuration from Store and writes to it. */
@SpringBootApplication
public class Payments {
    private final StoreClient store;
    private final String currency;

    Payments(StoreClient store, @Value("${currency}") String currency) {
        this.store = store;
        this.currency = currency;
    }

    void pay(String order, int amount) {
        store.kv().put("orders/" + order, amount + " " + currency).join();
    }
}
