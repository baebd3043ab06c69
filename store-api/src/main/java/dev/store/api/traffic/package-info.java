/** Internal: evaluates traffic policies. The server and the Java client share this code, so they route calls alike. */
@Internal
@NullMarked
package dev.store.api.traffic;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
