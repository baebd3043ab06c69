/** Health checks that members run: HTTP, TCP and gRPC probes, and alias checks. */
@NullMarked
package dev.store.server.discovery.check;

import org.jspecify.annotations.NullMarked;
