package dev.store.api.access;

import dev.store.api.v1.AccessRole;
import java.util.List;

/**
 * A role: a named set of grants that can be assigned to users and tokens.
 *
 * @param builtIn whether the role is built in, and therefore cannot be changed
 */
public record Role(String name, List<Grant> grants, boolean builtIn) {
    static Role of(AccessRole role) {
        return new Role(role.getName(), Grant.listOf(role.getGrantsList()), role.getBuiltIn());
    }
}
