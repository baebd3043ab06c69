/** The model of gateways, which the traffic service and xDS share: parsing, validation and the in-memory view. */
@NullMarked
package dev.store.server.mesh.gateway;

import org.jspecify.annotations.NullMarked;
