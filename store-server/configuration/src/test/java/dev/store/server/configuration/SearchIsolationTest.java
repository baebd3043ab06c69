package dev.store.server.configuration;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.release;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.raft.Caller;
import dev.store.server.kernel.read.WorkPool;
import dev.store.server.testing.OneNode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that slow searches delay no publication, and that neither delays the applications. */
class SearchIsolationTest extends OneNode {
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @AfterEach
    void releaseThreads() {
        released.complete(true);
    }

    private void occupy(WorkPool pool) {
        for (int i = 0; i < 64; i++) {
            var _ = pool.submit(Caller.job("test").in("n" + i), released::join);
        }
    }

    private static ConfigDraft.Builder draft(String entry, String content) {
        return ConfigDraft.newBuilder().setKey(key(entry)).setContent(ByteString.copyFromUtf8(content));
    }

    @Test
    void eachKindOfWorkHasItsOwnThreads() throws Exception {
        var config = ConfigGrpc.newBlockingStub(node().channel());

        occupy(node().server().context().reads().pool().searches());
        var search = ConfigGrpc.newFutureStub(node().channel())
                .search(ConfigSearchRequest.newBuilder().setPattern("x").build());
        var _ = config.publish(release(draft("app/name", "shop"), draft("app/title", "${app/name}")));

        occupy(node().server().context().reads().pool().work());
        var resolved = config.get(ConfigGetRequest.newBuilder()
                .setKey(key("app/title"))
                .setResolve(true)
                .build());

        assertThat(resolved.getEntry().getContent().toStringUtf8()).isEqualTo("shop");
        assertThat(search.isDone()).isFalse();
        released.complete(true);
        assertThat(search.get().hasHeader()).isTrue();
    }
}
