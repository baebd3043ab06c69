/**
 * What all etcd services share: errors, response headers, key ranges, required permissions, and the translation of
 * requests into Store's.
 */
@NullMarked
package dev.store.server.etcd.protocol;

import org.jspecify.annotations.NullMarked;
