package dev.store.server.configuration.content.secret;

import dev.store.raft.access.AccessTable;
import dev.store.raft.access.BuiltInRoles;
import dev.store.raft.access.PermissionSet;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.stream.Stream;

/**
 * The roles and the stored principals that may read an entry, but not reveal it. Unlike the connected subscribers, they include the
 * readers of placeholders, the clients of the Spring endpoint, and applications that are not running.
 *
 * @param roles the first roles, and one more if there are others
 * @param principals the same for users and tokens
 */
public record LostReaders(List<String> roles, List<String> principals) {
    private static final int NAMED = 10;

    /**
     * Finds the readers of an entry.
     *
     * @param secret the entry itself, or the secret that it uses
     */
    public static LostReaders of(AccessTable table, EntryName name, EntryName secret) {
        return new LostReaders(
                Stream.concat(table.roles().keySet().stream(), BuiltInRoles.all().keySet().stream())
                        .filter(role ->
                                loses(table.permissions(AccessTable.PROVIDER_PREFIX, List.of(role)), name, secret))
                        .limit(NAMED + 1)
                        .toList(),
                Stream.concat(
                                table.users().keySet().stream(),
                                table.tokens().keySet().stream().map(token -> AccessTable.TOKEN_PREFIX + token))
                        .filter(principal -> loses(table.permissions(principal), name, secret))
                        .limit(NAMED + 1)
                        .toList());
    }

    private static boolean loses(PermissionSet permissions, EntryName name, EntryName secret) {
        return permissions.allows(ConfigPermissions.readPermission(name))
                && !permissions.allows(Secrets.permission(secret));
    }

    /** Describes the loss, as the end of a sentence about the entry. */
    public String describe() {
        return "callers without the action reveal lose access, also through placeholders and Spring: "
                + (principals.isEmpty() ? "no user or token" : named(principals))
                + "; roles that may read it but not reveal it: " + named(roles);
    }

    private static String named(List<String> names) {
        return names.size() > NAMED
                ? String.join(", ", names.subList(0, NAMED)) + " and more"
                : String.join(", ", names);
    }
}
