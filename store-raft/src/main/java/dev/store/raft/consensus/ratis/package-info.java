/**
 * Runs Apache Ratis, and works around its defects, which ADR 0005 lists. This package has what all workarounds need.
 */
@NullMarked
package dev.store.raft.consensus.ratis;

import org.jspecify.annotations.NullMarked;
