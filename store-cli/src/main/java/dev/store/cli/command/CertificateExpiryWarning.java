package dev.store.cli.command;

import dev.store.cli.contextfile.ContextsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Warns once a day during the last two weeks before the user's client certificate expires. */
final class CertificateExpiryWarning {
    private static final Duration WARNING_PERIOD = Duration.ofDays(14);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private CertificateExpiryWarning() {}

    static void warn(X509Certificate certificate, @Nullable String path, ContextsFile contextsFile, Context context) {
        Duration left =
                Duration.between(Instant.now(), certificate.getNotAfter().toInstant());
        if (left.compareTo(WARNING_PERIOD) < 0 && isDue(contextsFile.directory())) {
            context.err()
                    .println("store: your certificate " + path + " expires in " + left.toDays()
                            + " days; if `store cert` issued it, run `store cert renew`");
        }
    }

    /**
     * Returns whether the last warning is at least a day old. If the time cannot be saved, returns false, because no
     * warning is better than one on every command.
     */
    private static boolean isDue(@Nullable Path directory) {
        if (directory == null) {
            return false;
        }
        Path mark = directory.resolve("certificate-warning");
        Instant now = Instant.now();
        try {
            if (Files.exists(mark)) {
                if (Duration.between(Files.getLastModifiedTime(mark).toInstant(), now)
                                .compareTo(WARNING_INTERVAL)
                        < 0) {
                    return false;
                }
                Files.setLastModifiedTime(mark, FileTime.from(now));
            } else {
                Files.createDirectories(directory);
                Files.createFile(mark);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
