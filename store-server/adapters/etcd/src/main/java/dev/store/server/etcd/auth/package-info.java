/** etcd's Auth service, which manages Store's users and roles (RBAC). */
@NullMarked
package dev.store.server.etcd.auth;

import org.jspecify.annotations.NullMarked;
