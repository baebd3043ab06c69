/** Internal: local file access that the client, the command line and the server share. */
@Internal
@NullMarked
package dev.store.api.files;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
