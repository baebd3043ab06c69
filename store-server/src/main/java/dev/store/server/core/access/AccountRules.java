package dev.store.server.core.access;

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
public final class AccountRules {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._@+-]{1," + Limits.ACCESS_NAME_CHARACTERS + "}");
    private static final Pattern NAMESPACE = Pattern.compile("\\*|[a-z0-9-]{1," + Limits.NAME_CHARACTERS + "}\\*?");

    private static final Pattern USER = Pattern.compile("[a-zA-Z0-9._@+:|/=-]{1," + Limits.USER_NAME_CHARACTERS + "}");

    /** A user with such a name would be taken for a member's job, a service token or a provider's identity. */
    private static final List<String> RESERVED =
            List.of(AccessTable.SYSTEM_PREFIX, AccessTable.TOKEN_PREFIX, AccessTable.PROVIDER_PREFIX);

    private AccountRules() {}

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
                    "a name that begins with none of " + String.join(" ", RESERVED)
                            + "; a Kubernetes service account needs no user, but a rule in access.providers");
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

    /** A new password. */
    public static String password(String password) {
        return password(password, Limits.PASSWORD_BYTES_MIN);
    }

    /** A new password, for a protocol that has its own minimum length. */
    public static String password(String password, int minBytes) {
        int bytes = password.getBytes(java.nio.charset.StandardCharsets.UTF_8).length;
        if (bytes < minBytes || bytes > Limits.PASSWORD_BYTES_MAX) {
            throw invalid(
                    "password", bytes + " bytes", minBytes + " to " + Limits.PASSWORD_BYTES_MAX + " bytes of UTF-8");
        }
        return password;
    }

    /** How long something lives that expires. */
    static Duration life(long ttlMs, Duration least, Duration most) {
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
        if (grant.getActionsCount() > 3) {
            throw invalid("grant.actions", grant.getActionsCount() + " actions", "each once");
        }
        if (!grant.getNamespace().isEmpty()
                && !NAMESPACE.matcher(grant.getNamespace()).matches()) {
            throw invalid(
                    "grant.namespace",
                    PrintableText.of(grant.getNamespace()),
                    "a name of a-z, 0-9 and '-', the beginning of names followed by *, or * alone");
        }
        if (grant.hasNames()) {
            names(grant.getNames());
        }
        return grant;
    }

    private static void names(KeySelector names) {
        int longest =
                switch (names.getKindCase()) {
                    case KEY -> names.getKey().size();
                    case PREFIX -> names.getPrefix().size();
                    case SPAN ->
                        Math.max(
                                names.getSpan().getStart().size(),
                                names.getSpan().getEnd().size());
                    case KIND_NOT_SET ->
                        throw invalid("grant.names", "empty", "a name, a prefix or a span, or none set");
                };
        if (longest > Limits.KEY_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "grant.names: " + longest + " bytes (expected: at most " + Limits.KEY_BYTES + ")");
        }
    }

    /** Fails unless the role exists. On a draft, the write then also requires that it still exists. */
    static void demandRole(AccountView view, String role) {
        if (!BuiltInRoles.all().containsKey(role) && view.role(role) == null) {
            throw noRole(role);
        }
    }

    static void demandFew(String what, int count, int most) {
        if (count > most) {
            throw new StoreException(ErrorCode.TOO_LARGE, what + ": " + count + " (expected: at most " + most + ")");
        }
    }

    /** There is no such user. */
    public static StoreException noUser(String name) {
        return new StoreException(
                ErrorCode.USER_NOT_FOUND, "user: " + PrintableText.of(name) + " (expected: one that exists)");
    }

    /** There is no such role. */
    public static StoreException noRole(String name) {
        return new StoreException(
                ErrorCode.ROLE_NOT_FOUND,
                "role: " + PrintableText.of(name) + " (expected: one that exists, or one of "
                        + String.join(", ", BuiltInRoles.all().keySet()) + ")");
    }

    /** There is such a role. */
    public static StoreException roleExists(String name) {
        return new StoreException(
                ErrorCode.ROLE_EXISTS, "role: " + PrintableText.of(name) + " exists (expected: another name)");
    }

    /** There is no such token. */
    public static StoreException noToken(String name) {
        return new StoreException(
                ErrorCode.TOKEN_NOT_FOUND, "token: " + PrintableText.of(name) + " (expected: one that exists)");
    }

    /** A field does not hold what it should. */
    public static StoreException invalid(String field, String value, String expected) {
        return new StoreException(ErrorCode.INVALID_ARGUMENT, field + ": " + value + " (expected: " + expected + ")");
    }

    /** The roles in order, each once. */
    static List<String> ordered(java.util.Collection<String> roles) {
        return List.copyOf(new java.util.TreeSet<>(roles));
    }

    static boolean isAnonymous(String user) {
        return user.equals(AccessTable.ANONYMOUS);
    }
}
