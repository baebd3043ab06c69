/** TLS for a node: loading and reloading certificates, and checking them on each connection. */
@NullMarked
package dev.store.server.core.tls;

import org.jspecify.annotations.NullMarked;
