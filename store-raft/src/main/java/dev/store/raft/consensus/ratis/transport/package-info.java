/**
 * The Raft transport between members: addresses, TLS, replication links, threading, and the guards on incoming
 * requests.
 */
@NullMarked
package dev.store.raft.consensus.ratis.transport;

import org.jspecify.annotations.NullMarked;
