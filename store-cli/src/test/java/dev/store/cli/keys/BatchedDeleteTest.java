package dev.store.cli.keys;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.DeleteResponse;
import dev.store.api.v1.DeleteResult;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResponse;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.ResponseHeader;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests batched deletes against a member that deletes at most four keys per request and lists five per page. */
@Timeout(30)
class BatchedDeleteTest {
    private static final int AT_ONCE = 4;

    private final TreeSet<String> keys = new TreeSet<>();
    private long revision = 100;
    private long counted;

    @Test
    void aDeleteAboveTheMembersLimitRunsInBatches() throws IOException {
        for (int i = 10; i < 33; i++) {
            keys.add("d/" + i);
        }
        keys.addAll(List.of("c", "d", "e"));
        try (ScriptedMember member = ScriptedMember.start(
                unary(KVGrpc.getDeleteMethod(), this::delete), unary(KVGrpc.getRangeMethod(), this::range))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("del", "d/", "--prefix", "-n", "shop");

            assertThat(run.out()).isEqualTo("deleted 23 keys, revision 106\n");
            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(keys).containsExactly("c", "d", "e");
            assertThat(member.requests())
                    .filteredOn(request -> request instanceof DeleteRequest)
                    .allMatch(
                            request -> ((DeleteRequest) request).getNamespace().equals("shop"));
        }
    }

    @Test
    void deletingAllKeysRunsInBatchesToo() throws IOException {
        for (int i = 10; i < 20; i++) {
            keys.add("k" + i);
        }
        try (ScriptedMember member = ScriptedMember.start(
                unary(KVGrpc.getDeleteMethod(), this::delete), unary(KVGrpc.getRangeMethod(), this::range))) {
            assertThat(CommandRun.against(member.endpoint()).run("del", "--all").out())
                    .startsWith("deleted 10 keys");
            assertThat(keys).isEmpty();
        }
    }

    @Test
    void aDeleteThatWouldBlockOtherWritesRunsInBatches() throws IOException {
        keys.addAll(List.of("a", "b"));
        counted = BatchedDelete.MAX_KEYS_PER_WRITE + 1;
        try (ScriptedMember member = ScriptedMember.start(
                unary(KVGrpc.getDeleteMethod(), this::delete), unary(KVGrpc.getRangeMethod(), this::range))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("del", "--all");

            assertThat(run.out()).startsWith("deleted 2 keys");
            assertThat(run.err()).contains("in batches");
            assertThat(member.requests())
                    .filteredOn(request -> request instanceof DeleteRequest)
                    .allMatch(request ->
                            ((DeleteRequest) request).getDelete().getKeys().hasSpan());
        }
    }

    private DeleteResponse delete(DeleteRequest request) {
        List<String> found = matching(request.getDelete().getKeys());
        if (found.size() > AT_ONCE) {
            throw new StoreException(ErrorCode.TOO_LARGE, "changes: more than " + AT_ONCE + " keys");
        }
        found.forEach(keys::remove);
        return DeleteResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(++revision))
                .setResult(DeleteResult.newBuilder().setDeleted(found.size()))
                .build();
    }

    private RangeResponse range(RangeRequest request) {
        if (request.getRange().getCountOnly()) {
            return RangeResponse.newBuilder()
                    .setResult(RangeResult.newBuilder().setCount(counted))
                    .build();
        }
        List<String> found = matching(request.getRange().getKeys());
        RangeResult.Builder page = RangeResult.newBuilder().setMore(found.size() > AT_ONCE + 1);
        found.stream()
                .limit(AT_ONCE + 1)
                .forEach(key -> page.addEntries(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key))));
        return RangeResponse.newBuilder().setResult(page).build();
    }

    private List<String> matching(KeySelector selector) {
        String start = selector.hasPrefix()
                ? selector.getPrefix().toStringUtf8()
                : selector.getSpan().getStart().toStringUtf8();
        String end = selector.getSpan().getEnd().toStringUtf8();
        return keys.tailSet(start).stream()
                .filter(key -> selector.hasPrefix() ? key.startsWith(start) : end.isEmpty() || key.compareTo(end) < 0)
                .toList();
    }
}
