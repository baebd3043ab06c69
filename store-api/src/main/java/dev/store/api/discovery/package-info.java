/**
 * The service discovery client. {@link dev.store.api.discovery.ServicesClient} registers and finds instances,
 * {@link dev.store.api.discovery.ServiceBalancer} balances calls over them, and
 * {@link dev.store.api.discovery.StoreNameResolverProvider} makes {@code store:///name} work in any grpc-java channel.
 */
@NullMarked
package dev.store.api.discovery;

import org.jspecify.annotations.NullMarked;
