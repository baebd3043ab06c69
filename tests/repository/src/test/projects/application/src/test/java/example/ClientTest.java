package example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.testing.junit.StoreTest;
import org.junit.jupiter.api.Test;

@StoreTest
class ClientTest {
    @Test
    void readsWhatItWrote(StoreClient store) {
        store.kv().put("greeting", "hello").join();

        assertThat(store.kv().get("greeting").join().utf8()).contains("hello");
    }
}
