/** The configuration client: publish, read and subscribe through {@link dev.store.api.client.StoreClient#config()}. */
@NullMarked
package dev.store.api.configuration;

import org.jspecify.annotations.NullMarked;
