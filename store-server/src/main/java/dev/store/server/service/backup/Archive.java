package dev.store.server.service.backup;

import java.io.IOException;
import java.util.Arrays;

/**
 * The objects of one history of one cluster. A restored cluster has a new history, so it never changes the backup that it came from.
 *
 * @param history the directory in the target: the cluster's name, a slash and its founding id
 */
record Archive(Target target, Envelope envelope, String history) {

    /** Returns the stored size. */
    int write(String name, byte[] content) throws IOException {
        byte[] object = envelope.seal(path(name), content);
        target.put(path(name), object);
        return object.length;
    }

    /** Writes an object, and reads it back. */
    void writeVerified(String name, byte[] content) throws IOException {
        byte[] object = envelope.seal(path(name), content);
        target.put(path(name), object);
        if (!Arrays.equals(object, target.get(path(name)))) {
            throw new IOException(path(name) + ": the target returns other data than it was given");
        }
    }

    byte[] read(String name) throws IOException {
        byte[] object = target.get(path(name));
        if (object == null) {
            throw BackupException.damaged(path(name) + ": missing");
        }
        return envelope.open(path(name), object);
    }

    /** Whether an object exists, is intact, and has the key that new objects get. */
    boolean isCurrent(String name) throws IOException {
        try {
            byte[] object = target.get(path(name));
            return object != null && envelope.hasCurrentKey(path(name), object);
        } catch (BackupException e) {
            return false;
        }
    }

    void delete(String name) throws IOException {
        target.delete(path(name));
    }

    Catalog catalog() throws IOException {
        Catalog catalog = new Catalog();
        target.list(path(""), catalog::add);
        return catalog;
    }

    String path(String name) {
        return history + "/" + name;
    }
}
