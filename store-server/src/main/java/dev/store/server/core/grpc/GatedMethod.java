package dev.store.server.core.grpc;

/**
 * The checks that authorize the calls of one gRPC method.
 *
 * @param rule checks each request
 * @param callers identifies the caller
 * @param responses checks each response
 * @param <Q> the request type
 */
record GatedMethod<Q>(Rule<? super Q> rule, Callers callers, ResponseCheck responses) {}
