/** Plumbing that the server, the command line and the test tools share. It is not part of the public API. */
@NullMarked
package dev.store.api.internal;

import org.jspecify.annotations.NullMarked;
