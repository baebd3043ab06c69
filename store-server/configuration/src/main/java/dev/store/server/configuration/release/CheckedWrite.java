package dev.store.server.configuration.release;

import com.google.protobuf.Message;
import dev.store.api.v1.ConfigCanaryStep.Action;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.ReferenceIndex;
import dev.store.server.configuration.release.OptimisticTxnRunner.Change;
import dev.store.server.configuration.release.OptimisticTxnRunner.Plan;
import dev.store.server.kernel.records.RecordCommand;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Refuses a write of entries that does a harm which its request does not allow, and audits one that allows a harm. The write reports most
 * harms itself. This class adds those to references, from the versions that the planned transaction writes.
 */
final class CheckedWrite<T extends Message> implements Change<T> {
    private final ConfigContext context;
    private final Caller caller;
    private final MethodDescriptor<?, T> method;
    private final Message request;
    private final HarmCheck harms;
    private final Change<T> write;

    /** The warnings about the references of the latest attempt, which is the one that takes effect. */
    private volatile List<String> references = List.of();

    CheckedWrite(
            ConfigContext context,
            Caller caller,
            MethodDescriptor<?, T> method,
            Message request,
            HarmCheck harms,
            Change<T> write) {
        this.context = context;
        this.caller = caller;
        this.method = method;
        this.request = request;
        this.harms = harms;
        this.write = write;
    }

    /** Whether an entry is new, so that it may precede the targets of its references. Spring clients get their group's entries unasked. */
    static boolean hasNoReaders(ConfigContext context, EntryName name) {
        return context.view().entry(name) == null
                && !name.group().equals(SpringNames.DEFAULT_GROUP)
                && !SpringNames.DEFAULT_LABELS.contains(name.group());
    }

    @Override
    public CompletableFuture<Plan<T>> plan(long revision) {
        harms.reset();
        references = List.of();
        return write.plan(revision).thenCompose(plan -> {
            RecordCommand command = plan.command();
            return command == null
                    ? CompletableFuture.completedFuture(plan)
                    : checkReferences(released(command)).thenApply(warnings -> {
                        references = warnings;
                        harms.enforce();
                        return plan;
                    });
        });
    }

    /** The usual publication has no references and no users, and needs no read. A deletion does not trust a lagging index. */
    private CompletableFuture<List<String>> checkReferences(Map<EntryName, ConfigVersionRecord> versions) {
        if (versions.values().stream()
                        .noneMatch(
                                version -> mayRefer(version) || version.getCause() == ConfigCause.CONFIG_CAUSE_DELETE)
                && !context.view().references().mayHaveUsers(caller.namespace(), versions.keySet())) {
            return CompletableFuture.completedFuture(List.of());
        }
        return context.records()
                .reads()
                .compute(caller, ReadOptions.getDefaultInstance(), view -> check(versions, view));
    }

    /** The versions that a command gives to subscribers which did not get them before, and the canary versions that it aborts. */
    private Map<EntryName, ConfigVersionRecord> released(RecordCommand command) {
        Map<EntryName, ConfigVersionRecord> versions = new HashMap<>();
        for (TxnOp operation : command.build().getTxn().getThenList()) {
            if (ApprovalCheck.putsVersion(operation)) {
                ConfigVersionRecord version = ApprovalCheck.version(operation.getPut());
                if (version.getCanaryStepsCount() == 0
                        || endsWith(version, Action.ACTION_PROMOTED)
                        || endsWith(version, Action.ACTION_ABORTED)) {
                    versions.put(
                            EntryName.of(caller.namespace(), operation.getPut().getKey()), version);
                }
            }
        }
        return versions;
    }

    private List<String> check(Map<EntryName, ConfigVersionRecord> versions, KeyspaceView view) {
        Map<EntryName, ConfigEntry> proposed = new HashMap<>();
        versions.forEach((name, version) -> proposed.put(
                name, endsWith(version, Action.ACTION_ABORTED) ? stable(name, view) : entry(name, version)));
        ReferenceCheck check = context.references().check(caller, view);
        boolean own = versions.values().stream()
                .allMatch(version -> version.getCause() == ConfigCause.CONFIG_CAUSE_PUBLISH
                        && !endsWith(version, Action.ACTION_ABORTED));
        return harms.addReferences(own ? check.ofOwnDrafts() : check, proposed, name -> hasNoReaders(context, name));
    }

    private static boolean endsWith(ConfigVersionRecord version, Action action) {
        int steps = version.getCanaryStepsCount();
        return steps > 0 && version.getCanarySteps(steps - 1).getAction() == action;
    }

    /** The version to which an abort returns the selected instances. */
    private ConfigEntry stable(EntryName name, KeyspaceView view) {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        return stored.find(name)
                .filter(head -> !head.getDeleted() && head.getNewestVersion() != 0)
                .map(head -> context.secrets().open(stored, name, stored.version(name, head.getNewestVersion())))
                .orElseGet(() -> ConfigEntry.newBuilder().setDeleted(true).build());
    }

    private static boolean mayRefer(ConfigVersionRecord version) {
        return !version.getSealedContent().isEmpty() || ReferenceIndex.mayRefer(version.getContent());
    }

    private ConfigEntry entry(EntryName name, ConfigVersionRecord version) {
        boolean secret = !version.getSealedContent().isEmpty();
        return ConfigEntry.newBuilder()
                .setType(version.getType())
                .setTextType(version.getTextType())
                .setContent(secret ? context.secrets().open(name, version.getSealedContent()) : version.getContent())
                .setSecret(secret)
                .setDeleted(version.getCause() == ConfigCause.CONFIG_CAUSE_DELETE)
                .build();
    }

    @Override
    public Set<String> warnings() {
        return write.warnings();
    }

    @Override
    public List<String> allowedHarms() {
        return harms.warnings();
    }

    @Override
    public List<String> referenceWarnings() {
        return references;
    }

    @Override
    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    public T response(CommandResult result) {
        harms.committed(context, caller, method, request, result.getRevision());
        Message.Builder response = write.response(result).toBuilder();
        Stream.concat(harms.warnings().stream(), references.stream())
                .forEach(text -> response.addRepeatedField(
                        response.getDescriptorForType().findFieldByName("warnings"), text));
        return (T) response.build();
    }
}
