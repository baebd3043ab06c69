package dev.store.server.backup;

import dev.store.api.files.FileAccess;
import dev.store.api.files.InputFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** Reads {@code backup.s3-credentials-file}: one profile of an AWS credentials file, or the same names as environment variables. */
final class FileCredentials implements S3Credentials {

    private static final int MAX_BYTES = 16 << 10;
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?im)^[ \\t\\uFEFF]*(?:export )?aws_(\\w+)[ \\t]*=[ \\t]*[\"']?([!-~&&[^\"']]+)");

    private final Path file;
    private volatile boolean wasValid;

    FileCredentials(Path file) {
        this.file = file;
    }

    @Override
    public AwsCredentials get() throws IOException {
        try {
            AwsCredentials credentials = read(file);
            wasValid = true;
            return credentials;
        } catch (IOException e) {
            // A file that was valid may be in the middle of a rotation.
            throw wasValid ? e : new Target.Refused(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean discard() {
        return false;
    }

    @Override
    public String setting() {
        return "backup.s3-credentials-file";
    }

    /** An error never quotes the content. */
    static AwsCredentials read(Path file) throws IOException {
        String setting = "backup.s3-credentials-file " + file + ": ";
        Matcher assignment;
        try {
            assignment = ASSIGNMENT.matcher(new String(InputFiles.read(file, MAX_BYTES), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IOException(setting + FileAccess.readFailure(e), e);
        }
        Map<String, String> values = new HashMap<>();
        while (assignment.find()) {
            if (values.put(assignment.group(1).toLowerCase(Locale.ROOT), assignment.group(2)) != null) {
                throw new IOException(setting + "has several profiles (expected: one)");
            }
        }
        String id = values.get("access_key_id");
        String secret = values.get("secret_access_key");
        String token = values.get("session_token");
        if (id == null || secret == null) {
            throw new IOException(
                    setting
                            + "has no credentials (expected: the lines aws_access_key_id=... and aws_secret_access_key=..., in UTF-8)");
        }
        return token == null ? AwsBasicCredentials.create(id, secret) : AwsSessionCredentials.create(id, secret, token);
    }
}
