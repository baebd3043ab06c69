package dev.store.api.discovery;

/** A retryable call; see {@link ServiceBalancer#call(DescribedCall, AttemptedCall)}. */
@FunctionalInterface
public interface AttemptedCall<T> {
    /** Makes one attempt. An exception counts as a failure of the instance. */
    T make(Attempt attempt) throws Exception;
}
