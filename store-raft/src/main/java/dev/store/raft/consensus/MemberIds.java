package dev.store.raft.consensus;

import dev.store.api.internal.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Derives the 64-bit cluster and member ids for response headers. They are never 0, and are the same on all members.
 */
final class MemberIds {
    private MemberIds() {}

    static long cluster(UUID groupId) {
        return hash("cluster/" + groupId);
    }

    static long member(String name) {
        return hash("member/" + name);
    }

    private static long hash(String text) {
        byte[] digest = Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8));
        long id = ByteBuffer.wrap(digest).getLong();
        return id == 0 ? 1 : id;
    }
}
