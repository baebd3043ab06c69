package dev.store.api.client;

import dev.store.api.error.StoreException;
import org.jspecify.annotations.Nullable;

/** The source of the bearer token that authenticates calls. Thread-safe. */
interface TokenSource {
    /** A callback that receives a token, or the reason why there is none. */
    interface Callback {
        void token(String token);

        void failed(StoreException why);
    }

    /** Passes a token to the callback, immediately if one is available. */
    void fetch(Callback taker);

    /** Whether a different token is available, or can be obtained, after a member has rejected this one. */
    boolean canReplace(String refused);

    /**
     * Whether a later token certainly belongs to the same principal as an earlier one.
     *
     * @param later null if it is still being obtained
     */
    default boolean keepsIdentity(String earlier, @Nullable String later) {
        return earlier.equals(later);
    }

    /** Returns a source of one fixed token. */
    static TokenSource fixed(String token) {
        return new TokenSource() {
            @Override
            public void fetch(Callback taker) {
                taker.token(token);
            }

            @Override
            public boolean canReplace(String refused) {
                return false;
            }
        };
    }
}
