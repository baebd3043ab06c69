/** Instance and check identifiers, and the validation of discovery requests. */
@NullMarked
package dev.store.server.discovery.request;

import org.jspecify.annotations.NullMarked;
