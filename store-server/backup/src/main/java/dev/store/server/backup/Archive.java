package dev.store.server.backup;

import dev.store.raft.v1.BackupLedger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The objects of one history of one cluster. A restored cluster has a new history, so it never changes the backup that it came from.
 *
 * @param history the directory in the target, see {@link Histories}
 */
record Archive(Target target, Envelope envelope, String history) {

    /** After this many refused deletions, the target probably refuses all. */
    private static final int MAX_REFUSALS = 100;

    /** Writes an object, and reads it back. Returns the stored size. */
    int write(String name, byte[] content) throws IOException {
        byte[] object = envelope.seal(path(name), content);
        target.put(path(name), object);
        if (!Arrays.equals(object, target.get(path(name)))) {
            throw new IOException(path(name) + ": the target returns other data than it was given");
        }
        return object.length;
    }

    /** @throws Unreadable if the target fails, which may or may not be the fault of this object */
    byte[] read(String name) throws IOException {
        return envelope.open(path(name), fetch(name));
    }

    /** Whether an object has the key that new objects get. It fails as {@link #read} does. */
    boolean hasCurrentKey(String name) throws IOException {
        return envelope.hasCurrentKey(path(name), fetch(name));
    }

    private byte[] fetch(String name) throws Unreadable {
        byte[] object;
        try {
            object = target.get(path(name));
        } catch (IOException e) {
            String reason = Failures.describe(e);
            throw new Unreadable(reason.contains(name) ? reason : path(name) + ": " + reason, e);
        }
        if (object == null) {
            throw BackupException.damaged(path(name) + ": missing");
        }
        return object;
    }

    /** A failure of the target to return an object. The message names the object. */
    static final class Unreadable extends IOException {
        private static final long serialVersionUID = 1L;

        Unreadable(String message, IOException cause) {
            super(message, cause);
        }
    }

    /** Fails if the whole target does. It tells an outage from an object that cannot be read. */
    void requireReachable() throws IOException {
        target.list(Histories.cluster(history) + "/", (name, bytes) -> {});
    }

    void delete(String name) throws IOException {
        target.delete(path(name));
    }

    /** Deletes objects in order. A refusal is thrown at the end, so that one locked object does not keep all later ones. */
    void deleteAll(List<String> names, Step beforeEach) throws IOException {
        List<IOException> refusals = new ArrayList<>();
        for (String name : names) {
            beforeEach.run();
            try {
                delete(name);
            } catch (IOException e) {
                refusals.add(e);
                if (!RetryingTarget.isLasting(e) || refusals.size() == MAX_REFUSALS) {
                    throw e;
                }
            }
        }
        if (!refusals.isEmpty()) {
            throw refusals.get(0);
        }
    }

    Catalog catalog() throws IOException {
        Catalog catalog = new Catalog();
        target.list(path(""), catalog::add);
        return catalog;
    }

    /** Lists the history, and reads its ledger. */
    Coverage coverage(long nowMs, Consumer<String> warnings) throws IOException {
        Catalog catalog = catalog();
        return new Coverage(this, catalog, ledger(catalog, warnings).orElse(BackupLedger.getDefaultInstance()), nowMs);
    }

    /** The newest ledger; empty if there is none or it cannot be read. A restore needs none. */
    Optional<BackupLedger> ledger(Catalog catalog, Consumer<String> warnings) {
        try {
            return catalog.ledgers().isEmpty()
                    ? Optional.empty()
                    : Optional.of(BackupLedger.parseFrom(with(Envelope.PLAIN)
                            .read(Catalog.LEDGER + catalog.ledgers().last())));
        } catch (BackupException | IOException e) {
            warnings.accept(Failures.describe(e));
            return Optional.empty();
        }
    }

    Archive with(Envelope other) {
        return new Archive(target, other, history);
    }

    String path(String name) {
        return history + "/" + name;
    }
}
