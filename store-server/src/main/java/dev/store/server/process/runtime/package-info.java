/** The JVM-level setup of the server: logging, exit codes, memory watchdogs and the version. */
@NullMarked
package dev.store.server.process.runtime;

import org.jspecify.annotations.NullMarked;
