package dev.store.raft.access;

import com.google.protobuf.ByteString;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import java.util.List;
import java.util.Locale;

/**
 * A permission that an operation requires.
 *
 * @param anyOf the actions, at least one of which must be allowed
 * @param namespace the namespace of the names; ignored for the kinds cluster and access
 * @param names the names, all of which must be allowed
 */
public record RequiredPermission(List<AccessAction> anyOf, AccessKind kind, String namespace, NameRange names) {
    private static final List<AccessAction> READ = List.of(AccessAction.ACCESS_ACTION_READ);
    private static final List<AccessAction> WRITE = List.of(AccessAction.ACCESS_ACTION_WRITE);
    private static final List<AccessAction> MANAGE = List.of(AccessAction.ACCESS_ACTION_MANAGE);
    private static final List<AccessAction> ANY = List.of(
            AccessAction.ACCESS_ACTION_WRITE, AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_MANAGE);

    /**
     * Requires read permission on names. The permission to read a key applies to its {@linkplain ConsulKeys companion
     * keys}.
     */
    public static RequiredPermission read(AccessKind kind, String namespace, NameRange names) {
        return new RequiredPermission(
                READ, kind, namespace, kind == AccessKind.ACCESS_KIND_KEYS ? ConsulKeys.governing(names) : names);
    }

    /** Requires write permission on names. */
    public static RequiredPermission write(AccessKind kind, String namespace, NameRange names) {
        return new RequiredPermission(WRITE, kind, namespace, names);
    }

    /** Requires manage permission on names, which controls how they are stored. */
    public static RequiredPermission manage(AccessKind kind, String namespace, NameRange names) {
        return new RequiredPermission(MANAGE, kind, namespace, names);
    }

    /** Requires manage permission on all data of a namespace. */
    public static List<RequiredPermission> manageAll(String namespace) {
        return BuiltInRoles.DATA.stream()
                .map(kind -> manage(kind, namespace, NameRange.ALL))
                .toList();
    }

    /**
     * Requires any one of read, write and manage on names. It protects information that every user of those names may
     * see.
     */
    public static RequiredPermission any(AccessKind kind, String namespace, NameRange names) {
        return new RequiredPermission(ANY, kind, namespace, names);
    }

    /** Requires an action on the kind cluster or access. These kinds have no names. */
    public static RequiredPermission of(AccessKind kind, AccessAction action) {
        return new RequiredPermission(List.of(action), kind, "", NameRange.ALL);
    }

    /**
     * Describes this permission for a denial. Apply stores that text in the replicated state, so it must not change.
     */
    String text() {
        String action = word(anyOf.get(0).name());
        String what = word(kind.name());
        if (kind == AccessKind.ACCESS_KIND_CLUSTER || kind == AccessKind.ACCESS_KIND_ACCESS) {
            return action + " of " + what;
        }
        return action + " of " + what + " " + described(names) + " in namespace \"" + namespace + "\"";
    }

    static String word(String constant) {
        return constant.substring(constant.indexOf('_', "ACCESS_".length()) + 1).toLowerCase(Locale.ROOT);
    }

    private static String described(NameRange names) {
        if (names.equals(NameRange.ALL)) {
            return "with any name";
        }
        if (names.equals(NameRange.of(names.from()))) {
            return printable(names.from());
        }
        if (names.equals(NameRange.prefix(names.from()))) {
            return printable(names.from()) + "…";
        }
        ByteString end = names.to();
        return "from " + printable(names.from()) + (end == null ? "" : " to " + printable(end));
    }

    private static String printable(ByteString name) {
        return PrintableText.of(name);
    }
}
