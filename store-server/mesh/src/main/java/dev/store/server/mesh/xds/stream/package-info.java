/** The ADS streams of xDS clients: subscriptions, ACK and NACK handling, and the order of updates. */
@NullMarked
package dev.store.server.mesh.xds.stream;

import org.jspecify.annotations.NullMarked;
