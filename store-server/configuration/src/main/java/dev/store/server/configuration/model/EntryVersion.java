package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigReview;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.ConfigLabel;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCreator;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One version of an entry as an API message, built once and shared by all readers. A secret version is masked.
 *
 * @param entry the version; without content unless {@code cached} is true
 * @param cached whether the content is cached; otherwise it must be read from the keyspace
 */
public record EntryVersion(ConfigEntry entry, boolean cached) {
    private static final int STEPS_BYTES = 16 << 10;

    public long number() {
        return entry.getVersion();
    }

    public boolean deleted() {
        return entry.getDeleted();
    }

    public EntryVersion withoutContent() {
        return cached && entry.getSizeBytes() > 0
                ? new EntryVersion(entry.toBuilder().clearContent().build(), false)
                : this;
    }

    /** Stands for a deletion that is only in the keyspace. */
    static EntryVersion storedDeletion(EntryName name, long number) {
        return new EntryVersion(
                ConfigEntry.newBuilder()
                        .setKey(name.toKey())
                        .setVersion(number)
                        .setDeleted(true)
                        .build(),
                false);
    }

    public static EntryVersion read(EntryName name, long number, KeyRecord row) {
        ConfigVersionRecord record;
        try {
            record = ConfigVersionRecord.parseFrom(row.value());
        } catch (InvalidProtocolBufferException e) {
            throw ConfigKeyspaceReader.corrupt(name, e);
        }
        RecordCreator creator =
                RecordCreator.of(row, record.getPrincipal(), record.getFromAddress(), record.getFromInterface());
        ConfigEntry.Builder entry = ConfigEntry.newBuilder()
                .setKey(name.toKey())
                .setVersion(number)
                .setType(record.getType())
                .setTextType(record.getTextType())
                .setGuessedType(record.getGuessedType())
                .setContent(record.getContent())
                .setDescription(record.getDescription())
                .setChecksum(record.getChecksum())
                .setSizeBytes(record.getContent().size())
                .setCause(record.getCause())
                .setFromVersion(record.getFromVersion())
                .setPrincipal(creator.principal())
                .setPrincipalName(record.getPrincipalName())
                .setAuthor(record.getAuthor())
                .setComment(record.getComment())
                .setFromAddress(creator.address())
                .setFromInterface(creator.via())
                // Use the creation time, because a promotion rewrites the row later.
                .setPublishedAtMs(row.createdAtMs())
                .setRevision(row.createRevision())
                .setGray(record.getGray())
                .setSecret(!record.getSealedContent().isEmpty())
                .setMasked(!record.getSealedContent().isEmpty())
                .setDeleted(record.getCause() == ConfigCause.CONFIG_CAUSE_DELETE);
        for (ConfigLabel label : record.getLabelsList()) {
            entry.putLabels(label.getName(), label.getValue());
        }
        if (record.hasReview()) {
            entry.setReview(record.getReview());
        }
        if (record.hasOrigin()) {
            entry.setOrigin(record.getOrigin());
        }
        if (record.hasStages()) {
            entry.setRelease(record.getRelease()).setStages(record.getStages());
        }
        entry.addAllCanarySteps(record.getCanaryStepsList());
        if (entry.getCanaryStepsCount() > 0) {
            entry.getCanaryStepsBuilder(entry.getCanaryStepsCount() - 1)
                    .setPrincipal(row.modifiedBy())
                    .setAtMs(row.modifiedAtMs());
        }
        return new EntryVersion(entry.build(), true);
    }

    /** Whether a canary version was approved, at the start of its release or with a later step. */
    public static boolean isApproved(ConfigReview review, List<ConfigCanaryStep> steps) {
        return review.getRequestId() != 0
                || steps.stream().anyMatch(step -> step.getReview().getRequestId() != 0);
    }

    /** The record of a version after a step of its canary release. It names the original publisher, since another caller writes the row. */
    public static ConfigVersionRecord rewrittenRecord(ConfigEntry entry, ConfigCanaryStep step) {
        Deque<ConfigCanaryStep> steps = new ArrayDeque<>(entry.getCanaryStepsList());
        steps.add(step);
        while (steps.stream().mapToInt(ConfigCanaryStep::getSerializedSize).sum() > STEPS_BYTES) {
            steps.remove();
        }
        return record(entry).toBuilder()
                .addAllCanarySteps(steps)
                .setPrincipal(RecordCreator.stored(entry.getPrincipal()))
                .build();
    }

    /** The form in which a secret version is passed to {@link #record}: masked, with its ciphertext as the content. */
    public static ConfigEntry sealed(ConfigEntry entry, ByteString sealedContent) {
        return entry.toBuilder()
                .setMasked(true)
                .setContent(sealedContent)
                .clearChecksum()
                .build();
    }

    /** Converts a version to its record, without the fields that the keyspace maintains itself. */
    public static ConfigVersionRecord record(ConfigEntry entry) {
        if (entry.getSecret() && (!entry.getMasked() || entry.getContent().isEmpty())) {
            throw new IllegalStateException("a secret version must be sealed before it is stored");
        }
        ConfigVersionRecord.Builder record = ConfigVersionRecord.newBuilder()
                .setType(entry.getType())
                .setTextType(entry.getTextType())
                .setGuessedType(entry.getGuessedType())
                .setContent(entry.getSecret() ? ByteString.EMPTY : entry.getContent())
                .setSealedContent(entry.getSecret() ? entry.getContent() : ByteString.EMPTY)
                .setDescription(entry.getDescription())
                .setChecksum(entry.getChecksum())
                .setCause(entry.getCause())
                .setFromVersion(entry.getFromVersion())
                .setPrincipalName(entry.getPrincipalName())
                .setAuthor(entry.getAuthor())
                .setComment(entry.getComment())
                .setFromAddress(entry.getFromAddress())
                .setFromInterface(entry.getFromInterface())
                .setGray(entry.getGray());
        if (entry.hasReview()) {
            record.setReview(entry.getReview());
        }
        if (entry.hasOrigin()) {
            record.setOrigin(entry.getOrigin());
        }
        if (entry.hasStages()) {
            record.setRelease(entry.getRelease()).setStages(entry.getStages());
        }
        for (Map.Entry<String, String> label : new TreeMap<>(entry.getLabelsMap()).entrySet()) {
            record.addLabels(ConfigLabel.newBuilder().setName(label.getKey()).setValue(label.getValue()));
        }
        return record.build();
    }
}
