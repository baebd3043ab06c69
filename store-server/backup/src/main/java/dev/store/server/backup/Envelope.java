package dev.store.server.backup;

import com.google.crypto.tink.subtle.AesGcmJce;
import com.google.protobuf.ByteString;
import dev.store.api.files.FileAccess;
import dev.store.api.files.MasterKeyFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The stored form of every object: {@code STOREBAK}, the total size, the format version, the object's path, the fingerprint of its
 * key (empty for none), the content, and a CRC-32C of all that. The first three fields and the checksum are the same in every format.
 * Encrypted content is AES-256-GCM with the path as associated data, so objects cannot be exchanged.
 *
 * @param keyFile is read for each object, so that a new key needs no restart
 * @param allowUnencrypted whether to open objects without encryption although there is a key. Anyone who can write to the target can
 *     forge those
 */
record Envelope(Optional<Path> keyFile, boolean allowUnencrypted) {

    static final Envelope PLAIN = new Envelope(Optional.empty());

    private static final int FORMAT = 1;
    private static final byte[] MAGIC = "STOREBAK".getBytes(StandardCharsets.US_ASCII);
    static final int FIXED_BYTES = MAGIC.length + 3 * Integer.BYTES + 2 * Short.BYTES;

    Envelope(Optional<Path> keyFile) {
        this(keyFile, false);
    }

    Envelope lenient() {
        return new Envelope(keyFile, true);
    }

    /** The fingerprints of the keys, in the order of the file. */
    List<String> fingerprints() throws IOException {
        return keys().stream().map(MasterKeyFile::fingerprint).toList();
    }

    byte[] seal(String path, byte[] content) throws IOException {
        List<byte[]> keys = keys();
        byte[] name = path.getBytes(StandardCharsets.UTF_8);
        byte[] fingerprint = currentFingerprint(keys).getBytes(StandardCharsets.UTF_8);
        byte[] stored;
        try {
            stored = keys.isEmpty() ? content : new AesGcmJce(keys.get(0)).encrypt(content, name);
        } catch (GeneralSecurityException e) {
            throw new IOException("encryption failed", e);
        }
        ByteBuffer object = ByteBuffer.allocate(FIXED_BYTES + name.length + fingerprint.length + stored.length);
        object.put(MAGIC).putInt(object.capacity()).putInt(FORMAT);
        object.putShort((short) name.length)
                .put(name)
                .putShort((short) fingerprint.length)
                .put(fingerprint);
        return object.put(stored).putInt(checksum(object.array())).array();
    }

    /** Verifies an object, and returns its content. */
    byte[] open(String path, byte[] object) throws IOException {
        ByteBuffer rest = verify(path, object);
        String fingerprint = text(path, rest);
        if (fingerprint.isEmpty() && keyFile.isPresent() && !allowUnencrypted) {
            throw new BackupException(
                    BackupException.Kind.BACKUP_WRONG_KEY,
                    path
                            + ": is not encrypted, although backup.key-file is set; if it is from before the encryption was turned on, pass --allow-unencrypted");
        }
        byte[] stored = Arrays.copyOfRange(object, rest.position(), rest.limit());
        try {
            return fingerprint.isEmpty()
                    ? stored
                    : new AesGcmJce(key(fingerprint)).decrypt(stored, path.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw BackupException.damaged(path + ": was changed after it was encrypted");
        }
    }

    /** Verifies an object, and returns whether it has the key that new objects get. */
    boolean hasCurrentKey(String path, byte[] object) throws IOException {
        return text(path, verify(path, object)).equals(currentFingerprint(keys()));
    }

    /** Returns the fields between the path and the checksum. */
    private static ByteBuffer verify(String path, byte[] object) {
        if (object.length < FIXED_BYTES) {
            throw BackupException.damaged(path + ": cut short at " + object.length + " bytes");
        }
        if (!Arrays.equals(object, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw BackupException.damaged(path + ": damaged, or not an object of a backup");
        }
        ByteBuffer fields = ByteBuffer.wrap(object).position(MAGIC.length);
        int size = fields.getInt();
        if (object.length < size) {
            throw BackupException.damaged(path + ": cut short at " + object.length + " bytes (expected: " + size + ")");
        }
        int end = object.length - Integer.BYTES;
        if (fields.getInt(end) != checksum(object)) {
            throw BackupException.damaged(path + ": damaged; its checksum does not match");
        }
        int format = fields.getInt();
        if (format > FORMAT) {
            throw BackupException.tooNew(path, "format", format, FORMAT);
        }
        String savedAs = text(path, fields.limit(end));
        if (!savedAs.equals(path)) {
            throw BackupException.damaged(
                    path + ": was saved as " + savedAs + ", so it was renamed or is from another cluster");
        }
        return fields;
    }

    private static String text(String path, ByteBuffer fields) {
        int size = fields.remaining() < Short.BYTES ? -1 : fields.getShort();
        if (size < 0 || size > fields.remaining()) {
            throw BackupException.damaged(path + ": damaged; its header is malformed");
        }
        return ByteString.copyFrom(fields, size).toStringUtf8().replaceAll("\\p{Cc}", "?");
    }

    private static int checksum(byte[] object) {
        CRC32C checksum = new CRC32C();
        checksum.update(object, 0, object.length - Integer.BYTES);
        return (int) checksum.getValue();
    }

    private static String currentFingerprint(List<byte[]> keys) {
        return keys.isEmpty() ? "" : MasterKeyFile.fingerprint(keys.get(0));
    }

    private byte[] key(String fingerprint) throws IOException {
        return keys().stream()
                .filter(key -> MasterKeyFile.fingerprint(key).equals(fingerprint))
                .findFirst()
                .orElseThrow(() -> new BackupException(
                        BackupException.Kind.BACKUP_WRONG_KEY,
                        "the backup is encrypted with key " + fingerprint + ", but backup.key-file "
                                + keyFile.map(file -> file + " has only other keys")
                                        .orElse("is not set")));
    }

    private List<byte[]> keys() throws IOException {
        try {
            return keyFile.isEmpty() ? List.of() : MasterKeyFile.parse(MasterKeyFile.read(keyFile.get()));
        } catch (IOException e) {
            throw new IOException(
                    "backup.key-file " + keyFile.orElseThrow() + ": "
                            + (e instanceof FileSystemException ? FileAccess.readFailure(e) : e.getMessage()),
                    e);
        }
    }
}
