package dev.store.api.client;

import dev.store.api.error.StoreException;

/** The source of the bearer token that authenticates calls. Thread-safe. */
interface Proof {
    /** A callback that receives a token, or the reason why there is none. */
    interface Taker {
        void token(String token);

        void none(StoreException why);
    }

    /** Passes a token to the callback, immediately if one is available. */
    void give(Taker taker);

    /** Whether a different token is available, or can be obtained, after a member has rejected this one. */
    boolean replaces(String refused);

    /** Returns a source of one fixed token. */
    static Proof fixed(String token) {
        return new Proof() {
            @Override
            public void give(Taker taker) {
                taker.token(token);
            }

            @Override
            public boolean replaces(String refused) {
                return false;
            }
        };
    }
}
