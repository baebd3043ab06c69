package dev.store.server.keys.accounts;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.BuiltInRoles;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Validates names, grants and passwords. Every error names the value and what was expected. */
public final class AccountValidation {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._@+-]{1," + Limits.ACCESS_NAME_CHARACTERS + "}");
    private static final Pattern NAMESPACE = Pattern.compile("\\*|[a-z0-9-]{1," + Limits.NAME_CHARACTERS + "}\\*?");

    private static final Pattern USER = Pattern.compile("[a-zA-Z0-9._@+:|/=-]{1," + Limits.USER_NAME_CHARACTERS + "}");

    /**
     * A user with one of these prefixes would be mistaken for a system job, a service token or an identity provider's
     * principal.
     */
    private static final List<String> RESERVED =
            List.of(AccessTable.SYSTEM_PREFIX, AccessTable.TOKEN_PREFIX, AccessTable.PROVIDER_PREFIX);

    private AccountValidation() {}

    /** Validates the name of a user, which may be the subject of a JWT or a URI in a certificate. */
    static void userName(String name) {
        if (!USER.matcher(name).matches()) {
            throw invalid(
                    "user",
                    PrintableText.of(name),
                    "1 to " + Limits.USER_NAME_CHARACTERS + " characters of a-z, A-Z, 0-9 and . _ - @ + : | / =");
        }
        if (RESERVED.stream().anyMatch(name::startsWith)) {
            throw invalid(
                    "user",
                    PrintableText.of(name),
                    "a name that does not start with any of " + String.join(" ", RESERVED)
                            + "; for a Kubernetes service account, add a rule to access.providers instead"
                            + " of a user");
        }
    }

    /** Validates the name of a role or token. */
    public static String name(String what, String name) {
        if (!NAME.matcher(name).matches()) {
            throw invalid(
                    what,
                    PrintableText.of(name),
                    "1 to " + Limits.ACCESS_NAME_CHARACTERS + " characters of a-z, A-Z, 0-9 and . _ - @ +");
        }
        return name;
    }

    /** Validates a new password. */
    public static String password(String password) {
        return password(password, Limits.PASSWORD_BYTES_MIN);
    }

    /** Validates a new password for a protocol that has its own minimum length. */
    public static String password(String password, int minBytes) {
        int bytes = password.getBytes(java.nio.charset.StandardCharsets.UTF_8).length;
        if (bytes < minBytes || bytes > Limits.PASSWORD_BYTES_MAX) {
            throw invalid(
                    "password", bytes + " bytes", minBytes + " to " + Limits.PASSWORD_BYTES_MAX + " bytes of UTF-8");
        }
        return password;
    }

    /** Validates a TTL. */
    static Duration lifetime(long ttlMs, Duration least, Duration most) {
        if (ttlMs < least.toMillis() || ttlMs > most.toMillis()) {
            throw invalid("ttl_ms", String.valueOf(ttlMs), least.toMillis() + " to " + most.toMillis());
        }
        return Duration.ofMillis(ttlMs);
    }

    /** Validates a new grant. */
    static Grant grant(Grant grant) {
        if (grant.getKind() == AccessKind.ACCESS_KIND_UNSPECIFIED || grant.getKind() == AccessKind.UNRECOGNIZED) {
            throw invalid("grant.kind", String.valueOf(grant.getKindValue()), "a kind such as KEYS");
        }
        if (grant.getActionsCount() == 0) {
            throw invalid("grant.actions", "none", "at least one of READ, WRITE, MANAGE");
        }
        if (grant.getActionsList().contains(AccessAction.ACCESS_ACTION_UNSPECIFIED)
                || grant.getActionsList().contains(AccessAction.UNRECOGNIZED)) {
            throw invalid("grant.actions", grant.getActionsValueList().toString(), "READ, WRITE or MANAGE");
        }
        boolean configuration = grant.getKind() == AccessKind.ACCESS_KIND_CONFIGURATION;
        for (AccessAction action : grant.getActionsList()) {
            if (!configuration && action.getNumber() > AccessAction.ACCESS_ACTION_MANAGE_VALUE) {
                throw invalid(
                        "grant.actions",
                        action.name().substring("ACCESS_ACTION_".length()),
                        "READ, WRITE or MANAGE; this action exists only for the kind configuration");
            }
        }
        if (grant.getActionsCount() > (configuration ? 6 : 3)) {
            throw invalid("grant.actions", grant.getActionsCount() + " actions", "each action at most once");
        }
        if (!grant.getNamespace().isEmpty()
                && !NAMESPACE.matcher(grant.getNamespace()).matches()) {
            throw invalid(
                    "grant.namespace",
                    PrintableText.of(grant.getNamespace()),
                    "a name of a-z, 0-9 and '-', a prefix followed by *, or * alone");
        }
        if (grant.hasNames()) {
            names(grant.getNames());
        }
        return grant;
    }

    private static void names(KeySelector names) {
        int longest = switch (names.getKindCase()) {
            case KEY -> names.getKey().size();
            case PREFIX -> names.getPrefix().size();
            case SPAN ->
                Math.max(
                        names.getSpan().getStart().size(),
                        names.getSpan().getEnd().size());
            case KIND_NOT_SET ->
                throw invalid("grant.names", "empty", "a name, a prefix or a span; omit the field to match all names");
        };
        if (longest > Limits.KEY_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "grant.names: " + longest + " bytes (expected: at most " + Limits.KEY_BYTES + ")");
        }
    }

    /** Fails unless the role exists. On a draft, the write then also requires that it still exists. */
    static void requireRole(AccountView view, String role) {
        if (!BuiltInRoles.all().containsKey(role) && view.role(role) == null) {
            throw roleNotFound(role);
        }
    }

    static void requireAtMost(String what, int count, int most) {
        if (count > most) {
            throw new StoreException(ErrorCode.TOO_LARGE, what + ": " + count + " (expected: at most " + most + ")");
        }
    }

    /** Returns a {@code USER_NOT_FOUND} error. */
    public static StoreException userNotFound(String name) {
        return new StoreException(
                ErrorCode.USER_NOT_FOUND,
                "user: " + PrintableText.of(name) + " not found (expected: an existing user)");
    }

    /** Returns a {@code ROLE_NOT_FOUND} error. */
    public static StoreException roleNotFound(String name) {
        return new StoreException(
                ErrorCode.ROLE_NOT_FOUND,
                "role: " + PrintableText.of(name) + " not found (expected: an existing role, or one of "
                        + String.join(", ", BuiltInRoles.all().keySet()) + ")");
    }

    /** Returns a {@code ROLE_EXISTS} error. */
    public static StoreException roleExists(String name) {
        return new StoreException(
                ErrorCode.ROLE_EXISTS, "role: " + PrintableText.of(name) + " already exists (expected: another name)");
    }

    /** Returns a {@code TOKEN_NOT_FOUND} error. */
    public static StoreException tokenNotFound(String name) {
        return new StoreException(
                ErrorCode.TOKEN_NOT_FOUND,
                "token: " + PrintableText.of(name) + " not found (expected: an existing token)");
    }

    /** Returns an {@code INVALID_ARGUMENT} error for a field. */
    public static StoreException invalid(String field, String value, String expected) {
        return new StoreException(ErrorCode.INVALID_ARGUMENT, field + ": " + value + " (expected: " + expected + ")");
    }

    /** Sorts roles and removes duplicates. */
    static List<String> ordered(java.util.Collection<String> roles) {
        return List.copyOf(new java.util.TreeSet<>(roles));
    }
}
