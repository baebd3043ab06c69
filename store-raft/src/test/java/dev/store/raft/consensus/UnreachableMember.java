package dev.store.raft.consensus;

import dev.store.api.error.StoreException;
import dev.store.raft.MemberCalls;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;

/** A stub member whose calls all fail. */
public final class UnreachableMember {
    private UnreachableMember() {}

    public static MemberCalls member(StoreException error) {
        return (MemberCalls) Proxy.newProxyInstance(
                MemberCalls.class.getClassLoader(),
                new Class<?>[] {MemberCalls.class},
                (proxy, method, arguments) -> CompletableFuture.failedFuture(error));
    }
}
