/** The validation of failover policies, and the leader's job that delays the return of callers. */
@NullMarked
package dev.store.server.discovery.failover;

import org.jspecify.annotations.NullMarked;
