/** The JVM-level setup of the server: logging, exit codes, memory watchdogs and the version. */
@NullMarked
package dev.store.server.node.runtime;

import org.jspecify.annotations.NullMarked;
