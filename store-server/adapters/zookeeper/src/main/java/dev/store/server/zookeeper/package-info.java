/** The protocol adapter for ZooKeeper's clients. docs/adr/0042 explains its design. */
@NullMarked
package dev.store.server.zookeeper;

import org.jspecify.annotations.NullMarked;
