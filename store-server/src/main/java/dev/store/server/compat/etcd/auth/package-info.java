/** etcd's Auth service, which manages Store's users and roles (RBAC). */
@NullMarked
package dev.store.server.compat.etcd.auth;

import org.jspecify.annotations.NullMarked;
