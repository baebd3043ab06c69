package dev.store.server.backup;

import java.io.IOException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** The one source of credentials that {@code backup.s3-credentials} names. No error quotes a credential. */
interface S3Credentials {

    static S3Credentials of(BackupSettings.S3 settings) {
        return settings.credentials() == BackupSettings.CredentialSource.FILE
                ? new FileCredentials(settings.credentialsFile().orElseThrow())
                : new RoleCredentials(settings);
    }

    /** Returns the credentials for one request. */
    AwsCredentials get() throws IOException;

    /** Drops cached credentials that the server has rejected. Returns whether the source issues new ones. */
    boolean discard();

    /** The setting that an operator should check if the server rejects the credentials. */
    String setting();
}
