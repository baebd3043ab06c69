/** Reports whether xDS clients have accepted a change of traffic policies or gateways. */
@NullMarked
package dev.store.server.compat.xds.rollout;

import org.jspecify.annotations.NullMarked;
