/** Local file access that the client, the command line and the server share. Applications have no need for it. */
@NullMarked
package dev.store.api.files;

import org.jspecify.annotations.NullMarked;
