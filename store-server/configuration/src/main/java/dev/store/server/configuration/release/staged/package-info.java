/** Staged releases: the leader's job that advances them, the choice of each stage's instances, and their calls. */
@NullMarked
package dev.store.server.configuration.release.staged;

import org.jspecify.annotations.NullMarked;
