package dev.store.raft.consensus.founding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.FoundingId;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which founding ids may exchange Raft requests. */
class OwnFoundingTest {
    @ParameterizedTest
    @CsvSource({
        // receiver, sender, admits entries, admits vote requests, reports another history
        "new-A, new-A, true, true, false",
        "new-A, new-A?, true, true, false",
        "new-A, new-B, false, false, true",
        "new-A, '', true, true, false",
        "'', new-A, true, true, false",
        "new-A?, new-B?, true, true, false",
        "new-A?, new-B, true, false, false",
        "new-A, new-B?, false, false, false",
        "upgraded, upgraded-A, true, true, false",
        "upgraded-A, upgraded, true, true, false",
        "upgraded-A, upgraded-B, false, false, true",
        "upgraded, new-A, false, false, true",
        "upgraded, new-A?, false, false, false",
        "new-A, upgraded, false, false, true",
        "upgraded, restored7-A, false, false, true",
        "restored7?, restored7-A, true, false, true",
        "restored7-A, restored7?, true, false, false",
        "restored7?, restored7-A?, true, true, false",
        "restored7-A?, restored7-A, true, true, false",
        "restored7?, restored8-A, false, false, true",
        "restored7?, new-A, false, false, true",
        "restored7-A, restored7-B, false, false, true"
    })
    void requestsStayWithinOneHistory(
            String receiver, String sender, boolean entries, boolean votes, boolean reported) {
        OwnFounding own = new OwnFounding(Path.of("unused"), id(receiver));
        RaftRpcRequestProto header = RaftRpcRequestProto.getDefaultInstance();
        assertThat(own.raftRefusal(header, id(sender), true) == null).isEqualTo(entries);
        assertThat(own.raftRefusal(header, id(sender), false) == null).isEqualTo(votes);
        assertThat(own.meetsAnotherHistory()).isEqualTo(reported);
    }

    @Test
    void mutatedTextIsParsedExactlyOrNotAtAll() {
        long seed = Long.getLong("store.seed", 35);
        Random random = new Random(seed);
        List<FoundingId> valid = List.of(id("new-A"), id("upgraded"), id("restored7-B?"));
        for (int i = 0; i < 10_000; i++) {
            StringBuilder text = new StringBuilder(valid.get(i % valid.size()).toString());
            int at = random.nextInt(text.length() + 1);
            text.replace(
                    at,
                    at + random.nextInt(3),
                    Character.toString(random.nextInt(256)).repeat(random.nextInt(3)));
            assertThat(FoundingId.parse(text.toString()).toString())
                    .as("seed %d", seed)
                    .isIn("", text.toString());
        }
    }

    private static FoundingId id(String text) {
        return FoundingId.parse(text.replace("A", "a".repeat(32)).replace("B", "b".repeat(32)));
    }
}
