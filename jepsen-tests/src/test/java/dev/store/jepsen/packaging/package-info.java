/** Tests of the launcher, the backup script, the tarball, the Debian package and the Dockerfile. */
@NullMarked
package dev.store.jepsen.packaging;

import org.jspecify.annotations.NullMarked;
