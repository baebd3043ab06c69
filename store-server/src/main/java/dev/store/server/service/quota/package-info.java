/** The service that says how much namespaces may have. */
@NullMarked
package dev.store.server.service.quota;

import org.jspecify.annotations.NullMarked;
