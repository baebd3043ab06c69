package dev.store.api.error;

import io.grpc.Status;

/**
 * The error codes of Store. Each has two properties that determine whether a caller may retry.
 *
 * <p>{@link #retryable()} says whether the same request may succeed if it is sent again unchanged. {@link #outcome()}
 * says whether the error guarantees that nothing was changed. These properties drive the client's retries, the exit
 * codes of the command line and the verdict {@code ok / fail / unknown} of the test harness.
 */
public enum ErrorCode {
    /** A field of the request is out of bounds or contradicts another. */
    INVALID_ARGUMENT(Status.Code.INVALID_ARGUMENT, false, Outcome.DEFINITE),
    /** A branch of a transaction puts a key twice, or puts a key that it also deletes. */
    DUPLICATE_KEY(Status.Code.INVALID_ARGUMENT, false, Outcome.DEFINITE),
    /** A watch id is already in use on its stream. */
    DUPLICATE_WATCH(Status.Code.ALREADY_EXISTS, false, Outcome.DEFINITE),
    /** The request, a key, a value or a list is larger than its limit. */
    TOO_LARGE(Status.Code.INVALID_ARGUMENT, false, Outcome.DEFINITE),
    /** The response would exceed its size limit; request less. */
    RESULT_TOO_LARGE(Status.Code.RESOURCE_EXHAUSTED, false, Outcome.DEFINITE),
    /** The operation requires a key that does not exist. */
    KEY_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** The lease does not exist, has expired or was revoked. */
    LEASE_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** A lease with the requested id already exists. */
    LEASE_EXISTS(Status.Code.ALREADY_EXISTS, false, Outcome.DEFINITE),
    /** There is no such watch on the stream. */
    WATCH_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** No instance is registered under that name. */
    INSTANCE_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** The instance has no reported check with that name. */
    CHECK_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** The service cannot be deleted because it has instances. */
    SERVICE_IN_USE(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** There is no such configuration entry, or it was deleted. */
    CONFIG_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** The version of the entry never existed, or is no longer retained; detail {@code first_kept}. */
    VERSION_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** The newest version of the entry is not the expected one; details {@code expected} and {@code actual}. */
    VERSION_CONFLICT(Status.Code.ABORTED, false, Outcome.DEFINITE),
    /** Content is not well-formed; details {@code line} and {@code column} where they are known. */
    CONTENT_MALFORMED(Status.Code.INVALID_ARGUMENT, false, Outcome.DEFINITE),
    /** The schema is not a valid JSON Schema, or refers to another document. */
    SCHEMA_MALFORMED(Status.Code.INVALID_ARGUMENT, false, Outcome.DEFINITE),
    /** The content violates a schema; details {@code path} and {@code reason}. */
    SCHEMA_VIOLATED(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** No schema is attached to the entry or group. */
    SCHEMA_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** The entry has an active canary release; detail {@code gray_version}. */
    GRAY_ACTIVE(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** The entry has no active canary release. */
    GRAY_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** A placeholder refers to a value that does not exist, or is part of a cycle. */
    PLACEHOLDER_UNRESOLVED(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** There is no such member. */
    MEMBER_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** A member with that name exists. */
    MEMBER_EXISTS(Status.Code.ALREADY_EXISTS, false, Outcome.DEFINITE),
    /** The learner is too far behind to become a voter. */
    LEARNER_NOT_READY(Status.Code.FAILED_PRECONDITION, true, Outcome.DEFINITE),
    /** After the membership change, the reachable voters would not form a quorum. */
    UNSAFE_MEMBERSHIP(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** Another membership change is in progress. */
    MEMBERSHIP_BUSY(Status.Code.UNAVAILABLE, true, Outcome.DEFINITE),
    /** The revision has been compacted; detail {@code compact_revision}. */
    COMPACTED(Status.Code.OUT_OF_RANGE, false, Outcome.DEFINITE),
    /** The revision is greater than the current one; detail {@code current_revision}. */
    FUTURE_REVISION(Status.Code.OUT_OF_RANGE, false, Outcome.DEFINITE),
    /** The member did not reach the requested revision in time; detail {@code current_revision}. */
    REVISION_NOT_REACHED(Status.Code.UNAVAILABLE, true, Outcome.DEFINITE),
    /** A streamed range exceeded its maximum lifetime; resume after the last key, at the same revision. */
    STREAM_EXPIRED(Status.Code.ABORTED, false, Outcome.DEFINITE),
    /** The fencing token does not hold the lock; details {@code holder_token}, {@code holder_owner}. */
    LOCK_NOT_HELD(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** The queue entry was removed before the lock was granted, for example because its lease expired. */
    LOCK_LOST(Status.Code.ABORTED, false, Outcome.DEFINITE),
    /** The name is in use as another kind of lock, or with another number of permits or parties. */
    LOCK_MISMATCH(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** The wait for a lock, barrier or latch timed out. */
    WAIT_TIMEOUT(Status.Code.ABORTED, false, Outcome.DEFINITE),
    /** The latch does not exist, or was deleted. */
    LATCH_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** A latch of that name exists. */
    LATCH_EXISTS(Status.Code.ALREADY_EXISTS, false, Outcome.DEFINITE),
    /** The retried write was already applied, but its response was too large to keep; detail {@code revision}. */
    ALREADY_APPLIED(Status.Code.ALREADY_EXISTS, false, Outcome.DEFINITE),
    /** The write's sequence number is older than the client's responses that the members keep for deduplication. */
    STALE_OPERATION(Status.Code.FAILED_PRECONDITION, false, Outcome.UNKNOWN),
    /** No leader is known, or the member cannot reach the leader. Nothing was proposed. */
    NO_LEADER(Status.Code.UNAVAILABLE, true, Outcome.DEFINITE),
    /** The member is starting, catching up or stopping. Nothing was proposed. */
    NOT_READY(Status.Code.UNAVAILABLE, true, Outcome.DEFINITE),
    /** A queue or a memory budget is full. Nothing was proposed; try again later. */
    OVERLOADED(Status.Code.RESOURCE_EXHAUSTED, true, Outcome.DEFINITE),
    /** The leader's disk is nearly full, and the write needs space. */
    NO_SPACE(Status.Code.RESOURCE_EXHAUSTED, false, Outcome.DEFINITE),
    /** Leadership was lost or a timeout expired after the write was proposed. It may or may not take effect. */
    OUTCOME_UNKNOWN(Status.Code.UNAVAILABLE, true, Outcome.UNKNOWN),
    /** The call's deadline passed. */
    DEADLINE_EXCEEDED(Status.Code.DEADLINE_EXCEEDED, true, Outcome.UNKNOWN),
    /** The caller cancelled the call. */
    CANCELED(Status.Code.CANCELLED, false, Outcome.UNKNOWN),
    /** The connection failed while the call was in flight. */
    CONNECTION_LOST(Status.Code.UNAVAILABLE, true, Outcome.UNKNOWN),
    /** Authentication failed: the token, certificate or password is wrong or has expired. */
    UNAUTHENTICATED(Status.Code.UNAUTHENTICATED, false, Outcome.DEFINITE),
    /** The caller is not authorized. The message names the missing permission. */
    PERMISSION_DENIED(Status.Code.PERMISSION_DENIED, false, Outcome.DEFINITE),
    /** Logins are throttled after consecutive wrong passwords; detail {@code retry_after_ms}. */
    LOGIN_SLOWED(Status.Code.RESOURCE_EXHAUSTED, true, Outcome.DEFINITE),
    /** An identity provider did not respond to the member, or its response cannot be used. */
    PROVIDER_UNAVAILABLE(Status.Code.UNAVAILABLE, false, Outcome.DEFINITE),
    /** There is no such user. */
    USER_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** A user of that name exists. */
    USER_EXISTS(Status.Code.ALREADY_EXISTS, false, Outcome.DEFINITE),
    /** There is no such role. */
    ROLE_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** A role of that name exists, or is built in. */
    ROLE_EXISTS(Status.Code.ALREADY_EXISTS, false, Outcome.DEFINITE),
    /** There is no such token. */
    TOKEN_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** A token of that name exists. */
    TOKEN_EXISTS(Status.Code.ALREADY_EXISTS, false, Outcome.DEFINITE),
    /** The change would leave no administrator who can authenticate. */
    LAST_ADMINISTRATOR(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** The namespace has reached its quota; details {@code limit} and {@code used}. */
    QUOTA_EXCEEDED(Status.Code.RESOURCE_EXHAUSTED, false, Outcome.DEFINITE),
    /** The namespace has exceeded its write rate quota; detail {@code retry_after_ms}. */
    QUOTA_RATE(Status.Code.RESOURCE_EXHAUSTED, true, Outcome.DEFINITE),
    /** No connection could be established, so the request was never sent. */
    UNREACHABLE(Status.Code.UNAVAILABLE, true, Outcome.DEFINITE),
    /** The member does not implement this method. */
    UNIMPLEMENTED(Status.Code.UNIMPLEMENTED, false, Outcome.DEFINITE),
    /** A bug in Store. The member's log has details. */
    INTERNAL(Status.Code.INTERNAL, false, Outcome.UNKNOWN),
    /**
     * A rule requires approval for the write; detail {@code group}. A client that does not know this code sees {@link
     * #PERMISSION_DENIED}, which also says that nothing was changed.
     */
    APPROVAL_REQUIRED(Status.Code.PERMISSION_DENIED, false, Outcome.DEFINITE),
    /** There is no such change request, or the caller may not read its entries. */
    REQUEST_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** The change request has already been approved, rejected or withdrawn. */
    REQUEST_CLOSED(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** The leader has no continuous backup, or could not save and verify a snapshot in it. */
    BACKUP_FAILED(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** There is no link to the region, or the service or group is not imported from it. */
    REGION_NOT_FOUND(Status.Code.NOT_FOUND, false, Outcome.DEFINITE),
    /** The source of a link cannot be used, or the change of a link or an import is unsafe. */
    LINK_FAILED(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** The group is a copy from another region; details {@code group} and {@code home}. */
    READ_ONLY_COPY(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE),
    /** The write of configuration would do a harm that its request does not allow; detail {@code allow}. */
    UNSAFE_CHANGE(Status.Code.FAILED_PRECONDITION, false, Outcome.DEFINITE);

    /** Whether an error guarantees that nothing was changed. */
    public enum Outcome {
        /** Nothing was changed by this call. */
        DEFINITE,
        /** The write may have taken effect, or may still take effect. */
        UNKNOWN
    }

    private final Status.Code grpcCode;
    private final boolean retryable;
    private final Outcome outcome;

    ErrorCode(Status.Code grpcCode, boolean retryable, Outcome outcome) {
        this.grpcCode = grpcCode;
        this.retryable = retryable;
        this.outcome = outcome;
    }

    /** The gRPC status code that carries this error. */
    public Status.Code grpcCode() {
        return grpcCode;
    }

    /** Whether the same call may succeed when sent again unchanged. */
    public boolean retryable() {
        return retryable;
    }

    /** Whether this error guarantees that nothing was changed. */
    public Outcome outcome() {
        return outcome;
    }
}
