package dev.store.raft.storage;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Verifies the files of a database without changing them. RocksDB itself checks a block only when it reads it, so a checkpoint, which
 * consists of hard links, says nothing about the content of its files.
 *
 * <p>The methods throw {@link DamageException} for damage, and {@link StorageException} if they cannot tell.
 */
public final class DatabaseFiles {
    private DatabaseFiles() {}

    /**
     * The contents of a database.
     *
     * @param tables the table files of all column families
     * @param row the value of the requested row; empty if it does not exist
     */
    public record Contents(List<Path> tables, ByteString row) {}

    /** Verifies CURRENT, the MANIFEST, and that each table file exists with its recorded size. Also reads one row. */
    public static Contents inspect(Path directory, byte[] key) {
        requireManifest(directory);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options listing = new Options();
                DBOptions options = new DBOptions().setParanoidChecks(true).setMaxFileOpeningThreads(1);
                ColumnFamilyOptions family = new ColumnFamilyOptions()) {
            // The list is empty if the MANIFEST is unreadable. Opening the default family then reports why.
            List<byte[]> names = RocksDB.listColumnFamilies(listing, directory.toString());
            List<ColumnFamilyDescriptor> families = (names.isEmpty() ? List.of(RocksDB.DEFAULT_COLUMN_FAMILY) : names)
                    .stream()
                            .map(name -> new ColumnFamilyDescriptor(name, family))
                            .toList();
            // Closing the database closes the handles.
            try (RocksDB db = RocksDB.openReadOnly(options, directory.toString(), families, handles)) {
                byte[] row = db.get(key);
                return new Contents(
                        db.getLiveFilesMetaData().stream()
                                .map(table -> Path.of(directory.toString(), table.fileName()))
                                .toList(),
                        row == null ? ByteString.EMPTY : ByteString.copyFrom(row));
            }
        } catch (RocksDBException e) {
            throw failure(directory, e);
        }
    }

    /** Verifies the checksum of every block of a table file. */
    public static void verifyTable(Path file) {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw failure(file, e);
        }
    }

    /** Whether a file is a table file, which never changes once it is complete. */
    public static boolean isTable(Path file) {
        return file.toString().endsWith(".sst");
    }

    /** Refuses table files without a MANIFEST. RocksDB would create an empty database there, and delete them. */
    static void requireManifestIfUsed(Path directory) {
        String[] tables = directory.toFile().list((parent, name) -> name.endsWith(".sst"));
        if (tables != null && tables.length > 0) {
            requireManifest(directory);
        }
    }

    private static void requireManifest(Path directory) {
        Path current = directory.resolve("CURRENT");
        try (InputStream in = Files.newInputStream(current)) {
            String name = new String(in.readNBytes(64), StandardCharsets.US_ASCII);
            if (!name.matches("MANIFEST-\\d+\n") || Files.notExists(directory.resolve(name.strip()))) {
                throw new DamageException(current + ": does not name an existing MANIFEST");
            }
        } catch (NoSuchFileException e) {
            throw new DamageException(current + ": is missing", e);
        } catch (IOException e) {
            throw new StorageException("cannot read " + current, e);
        }
    }

    /** A flipped bit in a version or type field shows as an unsupported format or an invalid argument. */
    private static RuntimeException failure(Path path, RocksDBException e) {
        StorageException failure = new StorageException("cannot verify " + path, e);
        Status.Code code =
                e.getStatus() == null ? Status.Code.Undefined : e.getStatus().getCode();
        String message = String.valueOf(e.getMessage());
        return failure.isCorruption() || code == Status.Code.NotSupported || code == Status.Code.InvalidArgument
                ? new DamageException(message.contains(path.toString()) ? message : path + ": " + message, e)
                : failure;
    }
}
