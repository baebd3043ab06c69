/** Instance and check identifiers, and the validation of discovery requests. */
@NullMarked
package dev.store.server.service.discovery.request;

import org.jspecify.annotations.NullMarked;
