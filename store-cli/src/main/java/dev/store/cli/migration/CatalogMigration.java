package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CheckAccessResponse;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Txn;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Input;
import dev.store.cli.command.Transactions;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.util.function.LongConsumer;

/**
 * Copies what was registered directly in Consul's catalog, because no agent registers it again. Each step of the {@link Migration}
 * includes the same step of this class.
 */
final class CatalogMigration {
    /** The stored form of an entry exceeds its JSON by at most about this much. */
    private static final int ENTRY_BYTES = 100;

    private final Catalog source;
    private final Catalog store;
    private final BlockingClient client;
    private final Transactions transactions;
    private final String namespace;
    private final Consents consents;
    private final ByteString checkpointKey;

    /** The checkpoint as this run has last read or written it. */
    private KeyValue saved = KeyValue.getDefaultInstance();

    private long plannedIndex;
    private boolean copied;

    CatalogMigration(Catalog source, Catalog store, BlockingClient client, String namespace, Consents consents) {
        this.source = source;
        this.store = store;
        this.client = client;
        this.transactions = new Transactions(client);
        this.namespace = namespace;
        this.consents = consents;
        this.checkpointKey = Input.bytes("consul/" + namespace + ":catalog");
    }

    /** Compares both catalogs. A dry run may lack the permission to read the checkpoint, which then only refuses the plan. */
    CatalogPlan plan(Preflight preflight, LongConsumer progress) {
        preflight.attempt(() ->
                saved = transactions.get(Checkpoint.NAMESPACE, checkpointKey).getEntry());
        CatalogPlan plan = new CatalogPlan(source, store, checkpoint(), !copied, progress);
        plannedIndex = plan.index;
        if (!plan.changes.isEmpty()) {
            preflight.attempt(plan::requireOwned);
            preflight.attempt(this::requirePermission);
            preflight.attempt(() -> requireFits(plan.checkpoint(false, false)));
            long entries = plan.changes.stream()
                    .mapToLong(CatalogPlan.Pair::addedEntries)
                    .sum();
            preflight.addToQuota(
                    entries,
                    entries * ENTRY_BYTES
                            + plan.changes.stream()
                                    .mapToLong(CatalogPlan.Pair::addedBytes)
                                    .sum());
        }
        return plan;
    }

    boolean sourceHasChanged() {
        return source.index() != plannedIndex;
    }

    /** Fails unless the operator has accepted the losses of a plan. */
    void approve(CatalogPlan plan) {
        if (!consents.otherSource || copied) {
            CatalogCheckpoint last = checkpoint();
            if (plan.index < last.index() && last.address().equals(source.address())) {
                save(new CatalogCheckpoint(last.address(), CatalogCheckpoint.ROLLED_BACK, last.peak(), last.nodes()));
            }
            plan.requireSameHistory();
        }
        consents.require(plan.tally);
        if (!consents.deletions) {
            plan.requireMostKept();
        }
    }

    void copy(CatalogPlan plan, LongConsumer progress) {
        save(plan.checkpoint(false, consents.deletions));
        long done = 0;
        for (CatalogPlan.Pair node : plan.changes) {
            // Consul's catalog has no conditional write, so the condition is checked as late as possible.
            if (!store.read(node.name()).hashes().equals(node.store().hashes())) {
                throw CatalogPlan.changed(node.name());
            }
            store.write(node.store(), node.source());
            progress.accept(++done);
        }
        save(plan.checkpoint(true, consents.deletions));
        copied = true;
    }

    private void requirePermission() {
        if (client.unary(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                        .getMode()
                != AccessMode.ACCESS_MODE_ENFORCE) {
            return;
        }
        CheckAccessResponse access = client.unary(
                AccessGrpc.getCheckAccessMethod(),
                CheckAccessRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKind(AccessKind.ACCESS_KIND_SERVICES)
                        .setAction(AccessAction.ACCESS_ACTION_WRITE)
                        .build());
        if (!access.getAllowed()) {
            throw new LocalFailure(
                    "PERMISSION_DENIED",
                    "cannot copy the catalog: " + access.getReason(),
                    "Grant read and write on all services, or pass --no-catalog.",
                    ExitCode.DENIED);
        }
    }

    private static void requireFits(CatalogCheckpoint checkpoint) {
        if (checkpoint.serialize().size() > Limits.VALUE_BYTES) {
            throw conflict(
                    "the catalog's " + checkpoint.nodes().size() + " nodes do not fit into a checkpoint",
                    "Pass --no-catalog, and register them with the program that keeps them in Consul.");
        }
    }

    private CatalogCheckpoint checkpoint() {
        try {
            return saved.getModRevision() == 0 ? CatalogCheckpoint.NONE : CatalogCheckpoint.parse(saved.getValue());
        } catch (IOException e) {
            throw conflict(
                    "the key " + Report.printable(checkpointKey) + " in the namespace " + Checkpoint.NAMESPACE
                            + " is not a checkpoint of this version",
                    "Use the version that started the migration, or delete that key.");
        }
    }

    private void save(CatalogCheckpoint checkpoint) {
        ByteString value = checkpoint.serialize();
        if (value.equals(saved.getValue()) || (checkpoint.nodes().isEmpty() && saved.getModRevision() == 0)) {
            return;
        }
        long revision = transactions.commit(
                Checkpoint.NAMESPACE,
                Txn.newBuilder()
                        .addCompares(Transactions.unchanged(checkpointKey, saved.getModRevision()))
                        .addThen(Transactions.write(checkpointKey, value)));
        if (revision == 0) {
            throw conflict(
                    "another `store migrate` is writing to the same catalog", "Stop it, and run this command again.");
        }
        saved = KeyValue.newBuilder().setValue(value).setModRevision(revision).build();
    }

    private static LocalFailure conflict(String message, String hint) {
        return new LocalFailure("MIGRATION_CONFLICT", message, hint, ExitCode.CONFLICT);
    }
}
