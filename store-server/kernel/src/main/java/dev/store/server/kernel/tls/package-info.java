/** TLS for a node: loading and reloading certificates, and checking them on each connection. */
@NullMarked
package dev.store.server.kernel.tls;

import org.jspecify.annotations.NullMarked;
