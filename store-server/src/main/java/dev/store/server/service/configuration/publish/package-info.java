/** Configuration writes: publications, rollbacks, deletions, canary releases, schemas and retention. */
@NullMarked
package dev.store.server.service.configuration.publish;

import org.jspecify.annotations.NullMarked;
