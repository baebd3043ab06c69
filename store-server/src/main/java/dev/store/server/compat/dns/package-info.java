/**
 * DNS: services as names, for whatever can ask for an address. It reads what the registry has in memory, and changes nothing.
 */
@NullMarked
package dev.store.server.compat.dns;

import org.jspecify.annotations.NullMarked;
