/** Base classes for gRPC streams with backpressure, and the detection of slow consumers. */
@NullMarked
package dev.store.server.kernel.stream;

import org.jspecify.annotations.NullMarked;
