package dev.store.server.etcd.protocol;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.access.AccessTable;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/**
 * Builds errors in etcd's format. Clients compare the whole text, so where etcd has an error for a case, the status
 * code and text are exactly etcd's. Other errors have Store's own text, with the offending value.
 */
public final class EtcdErrors {
    /** The trailer that marks a status as a Store error. */
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final Status INVALID = Status.INVALID_ARGUMENT;
    private static final Status FAILED_PRECONDITION = Status.FAILED_PRECONDITION;

    private EtcdErrors() {}

    public static StatusRuntimeException emptyKey() {
        return error(INVALID, "etcdserver: key is not provided");
    }

    static StatusRuntimeException emptyOperation() {
        return error(INVALID, "etcdserver: key not found");
    }

    static StatusRuntimeException valueProvided() {
        return error(INVALID, "etcdserver: value is provided");
    }

    static StatusRuntimeException leaseProvided() {
        return error(INVALID, "etcdserver: lease is provided");
    }

    static StatusRuntimeException tooManyOperations() {
        return error(INVALID, "etcdserver: too many operations in txn request");
    }

    static StatusRuntimeException invalidSortOption() {
        return error(INVALID, "etcdserver: invalid sort option");
    }

    public static StatusRuntimeException unimplemented(String text) {
        return error(Status.UNIMPLEMENTED, text);
    }

    public static StatusRuntimeException compacted() {
        return error(Status.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
    }

    public static StatusRuntimeException leaseNotFound() {
        return error(Status.NOT_FOUND, "etcdserver: requested lease not found");
    }

    public static StatusRuntimeException leaseTtlTooLarge() {
        return error(Status.OUT_OF_RANGE, "etcdserver: too large lease TTL");
    }

    public static StatusRuntimeException memberNotFound() {
        return error(Status.NOT_FOUND, "etcdserver: member not found");
    }

    public static StatusRuntimeException memberNotLearner() {
        return error(FAILED_PRECONDITION, "etcdserver: can only promote a learner member");
    }

    public static StatusRuntimeException badTransferee() {
        return error(FAILED_PRECONDITION, "etcdserver: bad leader transferee");
    }

    public static StatusRuntimeException noLeader() {
        return error(Status.UNAVAILABLE, "etcdserver: no leader");
    }

    public static StatusRuntimeException stopped() {
        return error(Status.UNAVAILABLE, "etcdserver: server stopped");
    }

    public static StatusRuntimeException authNotEnabled() {
        return error(FAILED_PRECONDITION, "etcdserver: authentication is not enabled");
    }

    public static StatusRuntimeException rootUserMissing() {
        return error(FAILED_PRECONDITION, "etcdserver: root user does not exist");
    }

    static StatusRuntimeException userNotFound() {
        return error(FAILED_PRECONDITION, "etcdserver: user name not found");
    }

    public static StatusRuntimeException roleNotFound() {
        return error(FAILED_PRECONDITION, "etcdserver: role name not found");
    }

    public static StatusRuntimeException rootRoleMissing() {
        return error(FAILED_PRECONDITION, "etcdserver: root user does not have root role");
    }

    public static StatusRuntimeException userNameEmpty() {
        return error(INVALID, "etcdserver: user name is empty");
    }

    public static StatusRuntimeException roleNameEmpty() {
        return error(INVALID, "etcdserver: role name is empty");
    }

    public static StatusRuntimeException authFailed() {
        return error(INVALID, "etcdserver: authentication failed, invalid user ID or password");
    }

    public static StatusRuntimeException invalidManagement() {
        return error(INVALID, "etcdserver: invalid auth management");
    }

    public static StatusRuntimeException roleNotGranted() {
        return error(FAILED_PRECONDITION, "etcdserver: role is not granted to the user");
    }

    public static StatusRuntimeException permissionNotGiven() {
        return error(INVALID, "etcdserver: permission not given");
    }

    public static StatusRuntimeException permissionNotGranted() {
        return error(FAILED_PRECONDITION, "etcdserver: permission is not granted to the role");
    }

    /** An error with status {@code UNKNOWN}, as etcd's lock and election services return them. */
    public static StatusRuntimeException plain(String text) {
        return error(Status.UNKNOWN, text);
    }

    public static StatusRuntimeException invalid(String text) {
        return error(INVALID, "etcdserver: " + text);
    }

    public static StatusRuntimeException failedPrecondition(String text) {
        return error(FAILED_PRECONDITION, "etcdserver: " + text);
    }

    /** Translates any failure into an etcd error. */
    public static StatusRuntimeException of(Throwable failure) {
        Throwable cause = GrpcErrors.unwrap(failure);
        if (cause instanceof StoreException store) {
            return of(store);
        }
        if (cause instanceof StatusRuntimeException status) {
            return of(status.getStatus(), status.getTrailers());
        }
        return of(GrpcErrors.fromGrpc(cause));
    }

    /** Translates a status and its trailers into an etcd error. */
    public static StatusRuntimeException of(Status status, @Nullable Metadata trailers) {
        if (trailers == null || !trailers.containsKey(DETAILS)) {
            return status.asRuntimeException();
        }
        return of(GrpcErrors.fromStatus(status, trailers, status.getCause()));
    }

    private static StatusRuntimeException of(StoreException error) {
        String message = String.valueOf(error.getMessage());
        return switch (error.code()) {
            case DUPLICATE_KEY -> error(INVALID, "etcdserver: duplicate key given in txn request");
            case KEY_NOT_FOUND -> error(INVALID, "etcdserver: key not found");
            case COMPACTED -> compacted();
            case FUTURE_REVISION ->
                error(Status.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision");
            case LEASE_NOT_FOUND -> leaseNotFound();
            case LEASE_EXISTS -> error(FAILED_PRECONDITION, "etcdserver: lease already exists");
            case MEMBER_NOT_FOUND -> memberNotFound();
            case MEMBER_EXISTS -> error(FAILED_PRECONDITION, "etcdserver: Peer URLs already exists");
            case LEARNER_NOT_READY ->
                error(
                        FAILED_PRECONDITION,
                        "etcdserver: can only promote a learner member which is in sync with leader");
            case UNSAFE_MEMBERSHIP ->
                error(FAILED_PRECONDITION, "etcdserver: re-configuration failed due to not enough started members");
            case TOO_LARGE ->
                message.startsWith("value:") || message.startsWith("request:")
                        ? error(INVALID, "etcdserver: request is too large")
                        : invalid(message);
            case OVERLOADED, QUOTA_RATE -> error(Status.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
            case NO_SPACE, QUOTA_EXCEEDED ->
                error(Status.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
            case PERMISSION_DENIED ->
                error.details().getOrDefault("principal", "").equals(AccessTable.ANONYMOUS)
                        ? userNameEmpty()
                        : error(Status.PERMISSION_DENIED, "etcdserver: permission denied");
            case USER_NOT_FOUND -> userNotFound();
            case USER_EXISTS -> error(FAILED_PRECONDITION, "etcdserver: user name already exists");
            case ROLE_NOT_FOUND -> roleNotFound();
            case ROLE_EXISTS -> error(FAILED_PRECONDITION, "etcdserver: role name already exists");
            case LAST_ADMINISTRATOR -> invalidManagement();
            case UNAUTHENTICATED -> error(Status.UNAUTHENTICATED, "etcdserver: invalid auth token");
            case NO_LEADER -> noLeader();
            case NOT_READY, REVISION_NOT_REACHED, MEMBERSHIP_BUSY ->
                error(Status.UNAVAILABLE, "etcdserver: unhealthy cluster");
            case OUTCOME_UNKNOWN, CONNECTION_LOST -> error(Status.UNAVAILABLE, "etcdserver: request timed out");
            case UNREACHABLE ->
                error(Status.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure");
            default ->
                Status.fromCode(error.code().grpcCode())
                        .withDescription("etcdserver: " + message)
                        .withCause(error.getCause())
                        .asRuntimeException();
        };
    }

    private static StatusRuntimeException error(Status status, String text) {
        return status.withDescription(text).asRuntimeException();
    }
}
