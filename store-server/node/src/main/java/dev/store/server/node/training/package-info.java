/** The training run that records which classes a node loads, for the JVM's class archive (AOT cache). */
@NullMarked
package dev.store.server.node.training;

import org.jspecify.annotations.NullMarked;
