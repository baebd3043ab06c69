/** The comparison of a source with a namespace. The server plans with it, and so does the command line for a source that is too large for a member. */
@Internal
@NullMarked
package dev.store.api.plan;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
