/** Namespace quotas and usage tracking. */
@NullMarked
package dev.store.server.kernel.quota;

import org.jspecify.annotations.NullMarked;
