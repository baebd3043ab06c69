/** What the command line and the server share of a release: its source, its steps, its stages and the gate of a stage. */
@Internal
@NullMarked
package dev.store.api.plan;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
