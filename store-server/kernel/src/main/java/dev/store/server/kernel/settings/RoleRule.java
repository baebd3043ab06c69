package dev.store.server.kernel.settings;

import java.util.List;

/**
 * A rule of an identity provider: a caller that meets all conditions gets all roles.
 *
 * @param conditions at least one
 */
public record RoleRule(List<Condition> conditions, List<Role> roles) {
    /**
     * Holds if any value of a claim matches any pattern.
     *
     * @param claim its name, with dots between the levels of a nested claim
     * @param patterns {@code *} stands for any characters
     */
    public record Condition(String claim, List<String> patterns) {}

    /**
     * A fixed role, or a template that names one role for each value of a claim.
     *
     * @param prefix the whole name of a fixed role, or the text before the claim's value
     * @param claim empty for a fixed role
     * @param suffix the text after the claim's value
     */
    public record Role(String prefix, String claim, String suffix) {}
}
