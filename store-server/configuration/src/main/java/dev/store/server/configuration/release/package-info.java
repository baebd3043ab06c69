/** Configuration writes: publications, rollbacks, deletions, canary releases, schemas and retention. */
@NullMarked
package dev.store.server.configuration.release;

import org.jspecify.annotations.NullMarked;
