/** Leadership: election timeouts, detection of a failed leader, and routing of calls to the current leader. */
@NullMarked
package dev.store.raft.consensus.leadership;

import org.jspecify.annotations.NullMarked;
