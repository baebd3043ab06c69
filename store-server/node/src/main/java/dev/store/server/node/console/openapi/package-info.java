/** Generates the OpenAPI document of the JSON API. */
@NullMarked
package dev.store.server.node.console.openapi;

import org.jspecify.annotations.NullMarked;
