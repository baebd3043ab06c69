/** Copies of the whole state, streamed to whoever asks for one in whichever protocol. */
@NullMarked
package dev.store.server.core.snapshot;

import org.jspecify.annotations.NullMarked;
