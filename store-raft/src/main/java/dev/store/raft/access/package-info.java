/**
 * The model of role-based access control (RBAC): users, roles, tokens and permissions. Authorization is a pure function
 * of the replicated records, so it gives the same result on all members.
 */
@NullMarked
package dev.store.raft.access;

import org.jspecify.annotations.NullMarked;
