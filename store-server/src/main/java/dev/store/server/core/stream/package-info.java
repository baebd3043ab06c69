/** Base classes for gRPC streams with backpressure, and the detection of slow consumers. */
@NullMarked
package dev.store.server.core.stream;

import org.jspecify.annotations.NullMarked;
