/** JSON Schema validation of configuration content. */
@NullMarked
package dev.store.server.configuration.content.schema;

import org.jspecify.annotations.NullMarked;
