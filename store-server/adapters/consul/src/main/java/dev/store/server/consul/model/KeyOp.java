package dev.store.server.consul.model;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One KV operation of a Consul transaction.
 *
 * @param position its position in the transaction, from 0
 * @param index the {@code ModifyIndex} that the key is compared with
 * @param session the session that acquires, releases or must hold the key
 */
public record KeyOp(int position, Verb verb, ByteString key, ByteString value, long flags, long index, String session) {
    /** The kind of operation. */
    public enum Verb {
        SET("set", true),
        CAS("cas", true),
        LOCK("lock", true),
        UNLOCK("unlock", true),
        GET("get", false),
        GET_OR_EMPTY("get-or-empty", false),
        GET_TREE("get-tree", false),
        CHECK_INDEX("check-index", false),
        CHECK_SESSION("check-session", false),
        CHECK_NOT_EXISTS("check-not-exists", false),
        DELETE("delete", true),
        DELETE_TREE("delete-tree", true),
        DELETE_CAS("delete-cas", true);

        private final String word;
        private final boolean writes;

        Verb(String word, boolean writes) {
            this.word = word;
            this.writes = writes;
        }

        /** The verb of this name; null if there is none. */
        public static @Nullable Verb of(String word) {
            for (Verb verb : values()) {
                if (verb.word.equals(word)) {
                    return verb;
                }
            }
            return null;
        }

        public boolean writes() {
            return writes;
        }

        /** Whether it applies to all keys of a prefix. */
        public boolean isTree() {
            return this == GET_TREE || this == DELETE_TREE;
        }
    }
}
