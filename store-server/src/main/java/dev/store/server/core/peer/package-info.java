/** The calls between members, over gRPC. */
@NullMarked
package dev.store.server.core.peer;

import org.jspecify.annotations.NullMarked;
