/** Certificates of a node: read, renewed while it runs, checked on each connection that is encrypted. */
@NullMarked
package dev.store.server.core.tls;

import org.jspecify.annotations.NullMarked;
