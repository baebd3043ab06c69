package dev.store.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that calls with the same key are serialized. */
class KeyedSerializerTest {
    private final KeyedSerializer<String> serializer = new KeyedSerializer<>();
    private final List<String> made = new ArrayList<>();

    private CompletableFuture<Void> take(String thing, String call, CompletableFuture<Void> response) {
        return serializer.submit(thing, () -> {
            made.add(call);
            return response;
        });
    }

    @Test
    void callsWithOneKeyAreSerializedEvenIfOneFailsOrIsCancelled() {
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Void> second = new CompletableFuture<>();
        var _ = take("a", "first", first);
        CompletableFuture<Void> givenUp = take("a", "second", second);
        CompletableFuture<Void> third = take("a", "third", CompletableFuture.completedFuture(null));
        assertThat(take("b", "other", CompletableFuture.completedFuture(null))).isCompleted();
        assertThat(made).containsExactly("first", "other");

        givenUp.cancel(true);
        assertThat(third).isNotDone();
        first.completeExceptionally(new IllegalStateException("away"));
        assertThat(made).containsExactly("first", "other", "second");
        assertThat(third).isNotDone();
        second.complete(null);

        assertThat(made).containsExactly("first", "other", "second", "third");
        assertThat(third).isCompleted();
    }
}
