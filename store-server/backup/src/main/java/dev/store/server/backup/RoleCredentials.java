package dev.store.server.backup;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.files.FileAccess;
import dev.store.api.files.InputFiles;
import dev.store.api.text.FileText;
import dev.store.api.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.StsClientBuilder;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * The temporary credentials of an IAM role. A provider of the AWS SDK fetches them, and renews them on the calling thread before they
 * expire, so there is nothing to close. The SDK's default chain and profile files are never used: they would choose an identity, and
 * contact addresses, that the operator has not named.
 */
final class RoleCredentials implements S3Credentials {

    private static final String FAILED = "cannot get the role credentials of backup.s3-credentials: ";
    private static final int MAX_TOKEN_BYTES = 64 << 10;

    private final BackupSettings.S3 settings;
    private final ProfileFile noProfiles = ProfileFile.aggregator().build();

    @GuardedBy("this")
    private @Nullable AwsCredentialsProvider provider;

    RoleCredentials(BackupSettings.S3 settings) {
        this.settings = settings;
    }

    @Override
    public AwsCredentials get() throws IOException {
        try {
            return provider().resolveCredentials();
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    /** Leaves out the texts of the endpoint and of the SDK's parsers, which can quote a token or the credentials. */
    private static IOException failure(RuntimeException thrown) {
        Throwable cause = Throwables.getRootCause(thrown);
        if (cause instanceof AwsServiceException sts) {
            String message = FAILED + "STS responded with status " + sts.statusCode() + " "
                    + Optional.ofNullable(sts.awsErrorDetails().errorCode()).orElse("");
            return sts.statusCode() == 403
                    ? new Target.Refused(message + "; check AWS_ROLE_ARN and the role's trust policy")
                    : new IOException(message);
        }
        if (cause instanceof SdkServiceException endpoint) {
            return new IOException(FAILED + "the endpoint responded with status " + endpoint.statusCode());
        }
        if (cause instanceof Target.Refused refused) {
            return refused;
        }
        boolean unparsable = cause.getClass().getName().matches(".*(jackson|xml).*");
        String message = FAILED
                + (unparsable
                        ? "the response is malformed"
                        : cause.getClass().getSimpleName() + ": " + cause.getMessage());
        return S3Transport.isTlsMisconfigured(thrown) ? new Target.Refused(message) : new IOException(message);
    }

    @Override
    public synchronized boolean discard() {
        provider = null;
        return true;
    }

    @Override
    public String setting() {
        return "backup.s3-credentials";
    }

    private synchronized AwsCredentialsProvider provider() throws Target.Refused {
        if (provider == null) {
            provider = switch (settings.credentials()) {
                case WEB_IDENTITY -> webIdentity();
                case CONTAINER -> container();
                case INSTANCE -> instance();
                case FILE -> throw new IllegalStateException("not a role");
            };
        }
        return provider;
    }

    private AwsCredentialsProvider instance() throws Target.Refused {
        if (Boolean.parseBoolean(System.getenv("AWS_EC2_METADATA_DISABLED"))) {
            throw new Target.Refused(FAILED + "the variable AWS_EC2_METADATA_DISABLED is true");
        }
        return InstanceProfileCredentialsProvider.builder()
                .profileFile(noProfiles)
                .build();
    }

    private static AwsCredentialsProvider container() throws Target.Refused {
        var _ = required("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI");
        return ContainerCredentialsProvider.builder().build();
    }

    private AwsCredentialsProvider webIdentity() throws Target.Refused {
        String role = required("AWS_ROLE_ARN");
        Path tokenFile = Path.of(required("AWS_WEB_IDENTITY_TOKEN_FILE"));
        return StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                .stsClient(sts())
                .refreshRequest(() -> AssumeRoleWithWebIdentityRequest.builder()
                        .roleArn(role)
                        .roleSessionName(variable("AWS_ROLE_SESSION_NAME").orElse("store-backup"))
                        .webIdentityToken(token(tokenFile))
                        .build())
                .build();
    }

    private StsClient sts() throws Target.Refused {
        UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder()
                .connectionTimeout(Duration.ofSeconds(5))
                .socketTimeout(Duration.ofSeconds(10))
                .proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false));
        StsClientBuilder sts = StsClient.builder()
                .region(Region.of(settings.region()))
                // The mode "auto", which a variable can select, would query the instance metadata.
                .defaultsMode(DefaultsMode.STANDARD)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .overrideConfiguration(
                        client -> client.defaultProfileFile(noProfiles).retryStrategy(AwsRetryStrategy.doNotRetry()));
        if (!settings.endpoint().isEmpty()) {
            // A token for another vendor's server must not go to Amazon by default.
            sts.endpointOverride(URI.create(required("AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL")));
        }
        settings.caFile()
                .ifPresent(file -> http.tlsTrustManagersProvider(
                        () -> TlsFiles.read(file, null, null).trustManagers()));
        return sts.httpClient(http.build()).build();
    }

    private static String token(Path file) {
        try {
            return FileText.decodeSecret(InputFiles.read(file, MAX_TOKEN_BYTES)).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(new Target.Refused(
                    FAILED + "AWS_WEB_IDENTITY_TOKEN_FILE " + file + ": " + FileAccess.readFailure(e)));
        }
    }

    /** Returns the first of these environment variables that is set. */
    private static String required(String... names) throws Target.Refused {
        return Stream.of(names)
                .flatMap(name -> variable(name).stream())
                .findFirst()
                .orElseThrow(() -> new Target.Refused(FAILED + "set the variable " + String.join(" or ", names)));
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).map(String::strip).filter(value -> !value.isEmpty());
    }
}
