/** The {@code store lease} commands, which grant, renew, inspect and revoke leases. */
@NullMarked
package dev.store.cli.leases;

import org.jspecify.annotations.NullMarked;
