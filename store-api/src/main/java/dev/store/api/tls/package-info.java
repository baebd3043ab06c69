/** Internal: reads keys and certificates from PEM files, and reloads them when they change. */
@Internal
@NullMarked
package dev.store.api.tls;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
