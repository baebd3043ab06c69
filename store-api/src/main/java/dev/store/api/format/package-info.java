/** Internal: the formats that the server and the clients must read in the same way. */
@Internal
@NullMarked
package dev.store.api.format;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
