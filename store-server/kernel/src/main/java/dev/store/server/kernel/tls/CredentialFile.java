package dev.store.server.kernel.tls;

import com.google.protobuf.ByteString;
import dev.store.api.files.FileAccess;
import dev.store.api.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** The contents of a certificate, key or CRL file at the time it was read. */
record CredentialFile(String setting, Path path, ByteString bytes) {
    private static final int MAX_BYTES = 16 << 20;

    /**
     * @param setting the setting that names the file, for error messages
     */
    static CredentialFile read(String setting, Path path) {
        CredentialFile unread = new CredentialFile(setting, path, ByteString.EMPTY);
        try {
            long size = Files.size(path);
            if (size > MAX_BYTES) {
                throw unread.invalid("has " + size + " bytes", "at most " + MAX_BYTES);
            }
            return new CredentialFile(setting, path, ByteString.copyFrom(Files.readAllBytes(path)));
        } catch (NoSuchFileException e) {
            throw unread.invalid(
                    "does not exist",
                    "a PEM file; relative paths are resolved against "
                            + Path.of("").toAbsolutePath());
        } catch (IOException e) {
            throw unread.invalid("cannot be read: " + FileAccess.readFailure(e), "a file that this process may read");
        }
    }

    /** The certificates of a PEM file, in order. There is at least one. */
    List<X509Certificate> certificates() {
        return PemFile.parse(bytes.toByteArray(), this::invalid).certificates();
    }

    /**
     * The private key of a PEM file, which must match the certificate.
     *
     * @param source names the certificate in error messages
     */
    PrivateKey key(X509Certificate certificate, String source) {
        return PemFile.parse(bytes.toByteArray(), this::invalid).key(certificate, source);
    }

    /** Creates an exception that describes a problem with this file. */
    TlsException invalid(String problem, String expected) {
        return new TlsException(setting + ": " + path + ": " + problem + " (expected: " + expected + ")");
    }

    @Override
    public String toString() {
        return setting + ": " + path;
    }
}
