/**
 * Service discovery: instances and their health, stored as records and served from an in-memory view. See
 * docs/reference/services.md for the guarantees.
 */
@NullMarked
package dev.store.server.discovery;

import org.jspecify.annotations.NullMarked;
