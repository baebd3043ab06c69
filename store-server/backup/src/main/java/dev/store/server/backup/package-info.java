/**
 * The leader's continuous backup of snapshots and the Raft log ({@code Archiver}), its checks ({@code Scrub},
 * {@code VoterCheck}), and the rebuilding of the state at any moment from it ({@code Replay}). ADR 0044 explains the
 * design.
 *
 * <ul>
 *   <li>{@code restore}: the offline commands that restore, inspect and export
 * </ul>
 */
@NullMarked
package dev.store.server.backup;

import org.jspecify.annotations.NullMarked;
