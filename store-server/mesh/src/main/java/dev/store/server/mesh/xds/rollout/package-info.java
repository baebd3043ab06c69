/** Reports whether xDS clients have accepted a change of traffic policies or gateways. */
@NullMarked
package dev.store.server.mesh.xds.rollout;

import org.jspecify.annotations.NullMarked;
