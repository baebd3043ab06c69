/** The service that sets and lists namespace quotas. */
@NullMarked
package dev.store.server.keys.quota;

import org.jspecify.annotations.NullMarked;
