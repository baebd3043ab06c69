/** The protocol adapter for the clients of Nacos. */
@NullMarked
package dev.store.server.nacos;

import org.jspecify.annotations.NullMarked;
