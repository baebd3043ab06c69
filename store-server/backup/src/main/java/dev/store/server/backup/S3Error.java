package dev.store.server.backup;

import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * The meaning of an error response of an S3 server.
 *
 * @param code empty if there is none
 */
record S3Error(int status, String code) {
    /** Errors with a status below 500 that come from a slow or damaged transfer, a concurrent request or a rate limit. */
    private static final Set<String> TEMPORARY = Set.of(
            "RequestTimeout",
            "RequestTimeTooSkewed",
            "IncompleteBody",
            "BadDigest",
            "XAmzContentSHA256Mismatch",
            "OperationAborted",
            "ConditionalRequestConflict",
            "SlowDown",
            "Throttling",
            "ThrottlingException",
            "KMS.ThrottlingException");

    private static final Set<String> REJECTED_CREDENTIALS =
            Set.of("ExpiredToken", "TokenRefreshRequired", "InvalidToken", "InvalidAccessKeyId");

    static S3Error of(AwsServiceException response) {
        String code = response.awsErrorDetails() == null
                ? null
                : response.awsErrorDetails().errorCode();
        return new S3Error(response.statusCode(), code != null && code.matches("[\\w.]{1,80}") ? code : "");
    }

    /** A status of 404 is not enough, because a missing bucket or a proxy causes it too. */
    boolean isMissingObject() {
        return code.equals("NoSuchKey");
    }

    /** Whether the same request may succeed later. */
    boolean isTemporary() {
        return (status >= 500 && status != 501) || status == 408 || status == 429 || TEMPORARY.contains(code);
    }

    /** Whether the credentials are unknown or have expired. */
    boolean rejectsCredentials() {
        return REJECTED_CREDENTIALS.contains(code);
    }

    /** Shows only the code, because the rest of an error can quote the access key and the signature. */
    String describe(String credentialsSetting) {
        boolean badCredentials = rejectsCredentials() || code.equals("SignatureDoesNotMatch");
        return ("status " + status + " " + code).strip()
                + (badCredentials ? "; check " + credentialsSetting : advice());
    }

    private String advice() {
        return switch (code) {
            case "AccessDenied" ->
                "; the credentials need permission to list, read and write, and to delete unless backup.delete is false";
            case "PermanentRedirect", "TemporaryRedirect", "AuthorizationHeaderMalformed" -> "; check backup.s3-region";
            case "SecondLevelDomainForbidden", "PathStyleDomainForbidden" ->
                "; set backup.s3-url-style to virtual-hosted";
            case "NoSuchBucket" -> "; create the bucket, or correct backup.target";
            case "InvalidObjectState" -> "; the object is archived, so check the bucket's lifecycle rules";
            case "RequestTimeTooSkewed" -> "; check this machine's clock";
            case "" -> isTemporary() ? "" : "; check backup.s3-endpoint and backup.s3-url-style";
            default -> "";
        };
    }
}
