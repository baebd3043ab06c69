/** The names of entries, and the validation of these and the other fields of requests. Every other package may use it. */
@NullMarked
package dev.store.server.configuration.model.names;

import org.jspecify.annotations.NullMarked;
