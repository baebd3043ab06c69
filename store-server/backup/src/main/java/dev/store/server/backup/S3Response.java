package dev.store.server.backup;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A response of an S3 server, and the meaning of its error. */
final class S3Response {

    private static final Pattern ERROR_CODE = Pattern.compile("<Code>([\\w.]{1,80})</Code>");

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

    private final int status;
    private final byte[] body;

    /** The error code; empty if there is none. */
    private final String code;

    S3Response(int status, byte[] body) {
        this.status = status;
        this.body = body;
        Matcher error = ERROR_CODE.matcher(isSuccess() ? "" : text());
        this.code = error.find() ? error.group(1) : "";
    }

    byte[] body() {
        return body;
    }

    String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    boolean isSuccess() {
        return status / 100 == 2;
    }

    /** A status of 404 is not enough, because a missing bucket or a proxy causes it too. */
    boolean isMissingObject() {
        return code.equals("NoSuchKey");
    }

    /** Whether the server does not know a parameter of the request. */
    boolean isUnsupported() {
        return status == 501 || code.equals("NotImplemented") || code.equals("InvalidArgument");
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
