package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.store.api.client.StoreClient;
import dev.store.testing.junit.StoreTest;
import org.junit.jupiter.api.Test;

@StoreTest
class ClientTest {
    @Test
    void readsWhatItWrote(StoreClient store) {
        store.kv().put("greeting", "hello").join();

        assertEquals("hello", store.kv().get("greeting").join().utf8().orElseThrow());
    }
}
