/** What the server's Nacos adapter and the command line share: the mapping between the names of Nacos and Store. */
@Internal
@NullMarked
package dev.store.api.nacos;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
