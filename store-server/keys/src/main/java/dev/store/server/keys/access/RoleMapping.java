package dev.store.server.keys.access;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.AuthClaims;
import dev.store.server.kernel.auth.Identity;
import dev.store.server.kernel.settings.IdentityProvider;
import dev.store.server.kernel.settings.RoleRule;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the verified claims of a provider's caller into a principal and roles. The principal is {@code idp:PROVIDER:SUBJECT}. A
 * provider's name contains no colon and no user's name has this prefix, so no subject can name a principal outside its provider.
 */
final class RoleMapping {
    /** Every write of the caller carries its roles into the log. */
    static final int MAX_ROLES = 256;

    private static final int MAX_SUBJECT_CHARACTERS = 512;
    private static final Pattern SUBJECT = Pattern.compile("\\P{C}{1," + MAX_SUBJECT_CHARACTERS + "}");

    private static final Pattern DISPLAY_NAME = Pattern.compile("[^\\p{C}\\p{Zl}\\p{Zp}]{1,128}");

    private RoleMapping() {}

    /** Fails with {@code UNAUTHENTICATED} if the subject is unusable or the rules give too many roles. */
    static Identity identity(
            IdentityProvider provider, String subject, Claims claims, AccessTable table, long expiresAtMs) {
        if (!SUBJECT.matcher(subject).matches()) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    "subject: " + PrintableText.of(subject) + " (expected: 1 to " + MAX_SUBJECT_CHARACTERS
                            + " printable characters)");
        }
        SortedSet<String> roles = new TreeSet<>();
        for (RoleRule rule : provider.rules()) {
            if (rule.conditions().stream().allMatch(condition -> holds(condition, claims))) {
                rule.roles().forEach(role -> roles.addAll(names(role, claims, table)));
            }
        }
        if (roles.size() > MAX_ROLES) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    "the rules of provider " + provider.name() + " give this caller " + roles.size()
                            + " roles (expected: at most " + MAX_ROLES + ")");
        }
        return new Identity(
                AccessTable.PROVIDER_PREFIX + provider.name() + ":" + subject,
                0,
                new AuthClaims(List.copyOf(roles), expiresAtMs, "", displayName(claims, subject)));
    }

    /** The first usable standard claim (OpenID Connect Core 1.0, section 5.1); empty if it only repeats the subject. */
    static String displayName(Claims claims, String subject) {
        return Stream.of("name", "preferred_username", "email")
                .map(claim -> claims.find(claim) instanceof String text ? text.strip() : "")
                .filter(DISPLAY_NAME.asMatchPredicate())
                .findFirst()
                .filter(name -> !name.equals(subject))
                .orElse("");
    }

    /** A template yields only roles that an administrator created, never a built-in one. */
    private static List<String> names(RoleRule.Role role, Claims claims, AccessTable table) {
        return role.claim().isEmpty()
                ? List.of(role.prefix())
                : claims.values(role.claim()).stream()
                        .filter(value -> !value.isEmpty())
                        .map(value -> role.prefix() + value + role.suffix())
                        .filter(name -> table.roles().containsKey(name))
                        .toList();
    }

    private static boolean holds(RoleRule.Condition condition, Claims claims) {
        return claims.values(condition.claim()).stream()
                .anyMatch(value -> condition.patterns().stream().anyMatch(pattern -> matches(pattern, value)));
    }

    /** Whether the whole value matches a pattern in which {@code *} stands for any characters. Never backtracks. */
    static boolean matches(String pattern, String value) {
        if (pattern.indexOf('*') < 0) {
            return pattern.equals(value);
        }
        String[] parts = pattern.split("\\*", -1);
        if (!value.startsWith(parts[0])) {
            return false;
        }
        int from = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = value.indexOf(parts[i], from);
            if (found < 0) {
                return false;
            }
            from = found + parts[i].length();
        }
        String last = parts[parts.length - 1];
        return value.length() - from >= last.length() && value.endsWith(last);
    }
}
