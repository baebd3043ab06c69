package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.TxnOpResult;
import dev.store.api.v1.TxnResult;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.StagedRelease;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of a change set. All but its evaluation follows from the transaction's result, because an idempotent retry gets only that.
 *
 * @param heads the entries in the order of the edits
 * @param release the id of the staged release that the write belongs to; 0 if none
 * @param evaluation null in a retry whose own attempt was refused
 */
public record Written(
        ResponseHeader header,
        TxnResult result,
        List<Head> heads,
        long release,
        @Nullable Evaluation evaluation) {
    /** The head record of an entry before and after the write. */
    record Head(ConfigKey key, ConfigRecord before, ConfigRecord after, boolean changed) {
        ConfigOutcome outcome() {
            return ConfigOutcome.newBuilder()
                    .setKey(key)
                    .setVersion(after.getGrayVersion() != 0 ? after.getGrayVersion() : after.getNewestVersion())
                    .setPreviousVersion(before.getDeleted() ? 0 : before.getNewestVersion())
                    .setChanged(changed)
                    .build();
        }
    }

    static Written unchanged(ResponseHeader header, Evaluation evaluation) {
        List<Head> heads = evaluation.effects().stream()
                .map(effect -> ((Effect.None) effect).before())
                .map(state -> new Head(state.name().toKey(), state.record(), state.record(), false))
                .toList();
        return new Written(header, TxnResult.getDefaultInstance(), heads, 0, evaluation);
    }

    /** Reads the result of a {@link Transaction}, which may have further operations. */
    public static Written of(ResponseHeader header, TxnResult result, @Nullable Evaluation evaluation) {
        Map<ByteString, ByteString> previous = new HashMap<>();
        List<Head> heads = new ArrayList<>();
        long release = 0;
        for (TxnOpResult operation : result.getResultsList()) {
            if (operation.getPut().hasPrevious()) {
                previous.put(
                        operation.getPut().getPrevious().getKey(),
                        operation.getPut().getPrevious().getValue());
            }
            for (KeyValue read : operation.getRange().getEntriesList()) {
                if (read.getKey().startsWith(StagedRelease.PREFIX)) {
                    release = RecordKey.number(read.getKey());
                } else if (read.getKey().byteAt(0) == RecordKind.CONFIG.letter()) {
                    boolean changed = read.getModRevision() == header.getRevision();
                    ByteString before =
                            changed ? previous.getOrDefault(read.getKey(), ByteString.EMPTY) : read.getValue();
                    heads.add(new Head(
                            EntryName.of("", read.getKey()).toKey(),
                            ConfigHeads.parse(before),
                            ConfigHeads.parse(read.getValue()),
                            changed));
                }
            }
        }
        return new Written(header, result, heads, release, evaluation);
    }

    public List<ConfigOutcome> outcomes() {
        return heads.stream().map(Head::outcome).toList();
    }

    public List<String> warnings() {
        return evaluation == null ? List.of() : evaluation.warnings();
    }
}
