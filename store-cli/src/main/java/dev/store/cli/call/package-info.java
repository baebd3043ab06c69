/**
 * A minimal gRPC client for short commands, which makes one call at a time on one HTTP/2 connection.
 *
 * <p>Starting a full gRPC channel takes several times as long as the call itself. ADR 0007 has the measurements.
 */
@NullMarked
package dev.store.cli.call;

import org.jspecify.annotations.NullMarked;
