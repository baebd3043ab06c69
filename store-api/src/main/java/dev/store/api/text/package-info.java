/** Internal: parsers and formatters for addresses, sizes and durations, shared by the client, the CLI and the server. */
@Internal
@NullMarked
package dev.store.api.text;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
