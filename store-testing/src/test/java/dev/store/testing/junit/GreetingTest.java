package dev.store.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import org.junit.jupiter.api.Test;

// An example of docs/guides/testing.md.
@StoreTest
class GreetingTest {
    @Test
    void storesAGreeting(StoreClient client) {
        client.kv().put("greeting", "hello").join();

        assertThat(client.kv().get("greeting").join().utf8()).contains("hello");
    }
}
