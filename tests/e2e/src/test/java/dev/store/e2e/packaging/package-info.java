/** Tests of the launcher, the backup script, the tarball, the Debian package and the Dockerfile. */
@NullMarked
package dev.store.e2e.packaging;

import org.jspecify.annotations.NullMarked;
