/**
 * Infrastructure for services that store internal records in the keyspace, such as discovery, configuration and locks:
 * a transaction builder, and the feed of applied changes that maintains in-memory views.
 */
@NullMarked
package dev.store.server.kernel.records;

import org.jspecify.annotations.NullMarked;
