/** What configuration consists of: versions, canary rules, and the entries in the keyspace and in memory. */
@NullMarked
package dev.store.server.configuration.model;

import org.jspecify.annotations.NullMarked;
