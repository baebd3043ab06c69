package dev.store.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Creates consistent copies of an open database. */
final class Checkpoints {
    private Checkpoints() {}

    /**
     * Creates a checkpoint in a new directory. RocksDB links the table files, and copies them if link(2) fails with EXDEV or
     * ENOTSUP. Linux reports a file system without hard links as EPERM, and some FUSE drivers as ENOSYS, so we copy then.
     */
    static void create(RocksDB db, Path target) throws RocksDBException, IOException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            if (e.getStatus() == null
                    || e.getStatus().getCode() != Status.Code.IOError
                    || !String.valueOf(e.getMessage()).contains("while link file")) {
                throw e;
            }
            copy(db, target);
        }
    }

    /** Copies the live files after a flush. The database has no write-ahead log. The caller syncs the copy. */
    static void copy(RocksDB db, Path target) throws RocksDBException, IOException {
        db.disableFileDeletions();
        try {
            RocksDB.LiveFiles live = db.getLiveFiles(true);
            Files.createDirectory(target);
            for (String file : live.files) {
                String name = Path.of(file).getFileName().toString();
                if (name.equals("CURRENT")) {
                    // Written below: the database may switch to a newer manifest at any time.
                    continue;
                }
                Files.copy(Path.of(db.getName(), name), target.resolve(name));
                if (name.startsWith("MANIFEST-")) {
                    try (FileChannel manifest = FileChannel.open(target.resolve(name), StandardOpenOption.WRITE)) {
                        manifest.truncate(live.manifestFileSize);
                    }
                    Files.writeString(target.resolve("CURRENT"), name + "\n");
                }
            }
        } finally {
            db.enableFileDeletions();
        }
    }
}
