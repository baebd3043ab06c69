/** Namespace quotas and usage tracking. */
@NullMarked
package dev.store.server.core.quota;

import org.jspecify.annotations.NullMarked;
