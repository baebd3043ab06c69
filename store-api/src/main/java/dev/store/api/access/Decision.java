package dev.store.api.access;

import dev.store.api.v1.CheckAccessResponse;
import java.util.List;

/**
 * The result of a permission check.
 *
 * @param deciding the grants that together allow the action
 * @param reason the missing permission; empty if the action is allowed
 */
public record Decision(boolean allowed, List<RoleGrant> deciding, String reason) {
    /** A grant, and the role that it comes from. */
    public record RoleGrant(String role, Grant grant) {}

    static Decision of(CheckAccessResponse response) {
        return new Decision(
                response.getAllowed(),
                response.getDecidingList().stream()
                        .map(one -> new RoleGrant(one.getRole(), Grant.of(one.getGrant())))
                        .toList(),
                response.getReason());
    }
}
