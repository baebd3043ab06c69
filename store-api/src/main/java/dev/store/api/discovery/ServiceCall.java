package dev.store.api.discovery;

/** A call to a service instance; see {@link ServiceBalancer#call}. */
@FunctionalInterface
public interface ServiceCall<T> {
    /** Calls the instance. An exception counts as a failure of the instance. */
    T to(ServiceInstance instance) throws Exception;
}
