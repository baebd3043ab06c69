/** Error codes, the exception that carries them, and their conversion to and from gRPC status. */
@NullMarked
package dev.store.api.error;

import org.jspecify.annotations.NullMarked;
