/** The watch hub, which delivers every applied change to the matching watchers, in order and without gaps. */
@NullMarked
package dev.store.raft.watch;

import org.jspecify.annotations.NullMarked;
