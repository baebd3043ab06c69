/** The service that sets and lists namespace quotas. */
@NullMarked
package dev.store.server.service.quota;

import org.jspecify.annotations.NullMarked;
