/**
 * The public API of Store: its protocol and the Java client. Start with {@link dev.store.api.client.StoreClient}.
 *
 * <p>Code that is marked {@link dev.store.api.Internal} is not meant for applications.
 */
@NullMarked
package dev.store.api;

import org.jspecify.annotations.NullMarked;
