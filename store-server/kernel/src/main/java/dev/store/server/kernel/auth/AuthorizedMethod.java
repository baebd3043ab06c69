package dev.store.server.kernel.auth;

/**
 * The checks that authorize the calls of one gRPC method.
 *
 * @param permission checks each request
 * @param callers identifies the caller
 * @param responses checks each response
 * @param <Q> the request type
 */
public record AuthorizedMethod<Q>(
        MethodPermission<? super Q> permission, CallerResolver callers, ResponseCheck responses) {}
