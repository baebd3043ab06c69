/** Generates the OpenAPI document of the JSON API. */
@NullMarked
package dev.store.server.console.openapi;

import org.jspecify.annotations.NullMarked;
