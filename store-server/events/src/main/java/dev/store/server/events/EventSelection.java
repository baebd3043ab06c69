package dev.store.server.events;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventKind;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.kernel.quota.Namespaces;
import dev.store.server.mesh.policy.PolicyParser;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/** The events that one call receives: those that match its filter, and whose subject the caller may read. */
final class EventSelection {
    private static final int MAX_NAME_CHARS = 4_096;
    private static final Set<EventKind> ALL_KINDS =
            EnumSet.complementOf(EnumSet.of(EventKind.EVENT_KIND_UNSPECIFIED, EventKind.UNRECOGNIZED));

    private final Set<EventKind> kinds;
    private final String namespace;
    private final EventFilter filter;
    private final String namePart;
    private final String principalPart;
    private final KeyRange range;
    private final Predicate<RequiredPermission> isAllowed;

    /** Fails with {@code INVALID_ARGUMENT} if the filter is not valid. */
    EventSelection(String namespace, EventFilter filter, Predicate<RequiredPermission> isAllowed) {
        Requests.between(
                "length of filter.name_contains", filter.getNameContains().length(), 0, MAX_NAME_CHARS);
        Requests.between(
                "length of filter.principal_contains",
                filter.getPrincipalContains().length(),
                0,
                MAX_NAME_CHARS);
        Requests.between("filter.since_ms", filter.getSinceMs(), 0, Long.MAX_VALUE);
        Requests.between("filter.until_ms", filter.getUntilMs(), 0, Long.MAX_VALUE);
        if (!ALL_KINDS.containsAll(filter.getKindsList())) {
            throw Requests.invalid(
                    "filter.kinds: an unspecified or unknown kind (expected: some of " + ALL_KINDS + ")");
        }
        this.kinds = filter.getKindsCount() == 0 ? ALL_KINDS : EnumSet.copyOf(filter.getKindsList());
        this.namespace = namespace;
        this.filter = filter;
        this.principalPart = filter.getPrincipalContains().toLowerCase(Locale.ROOT);
        this.namePart = filter.getNameContains().toLowerCase(Locale.ROOT);
        this.range =
                filter.getAllNamespaces() ? Namespaces.EVERYTHING : rangeIn(namespace, kinds, filter.getRetainedOnly());
        this.isAllowed = isAllowed;
    }

    private static KeyRange rangeIn(String namespace, Set<EventKind> kinds, boolean retainedOnly) {
        if (retainedOnly || !kinds.contains(EventKind.EVENT_KIND_KEY)) {
            return KeyRange.prefix(ScopedKey.prefix(namespace, ScopedKey.RECORD_AREA));
        }
        return kinds.size() == 1
                ? KeyRange.prefix(ScopedKey.prefix(namespace, ScopedKey.USER_AREA))
                : Namespaces.range(namespace);
    }

    /** Denies a request for one namespace if the caller may read nothing of the requested kinds there. */
    static void authorize(PermissionSet permissions, String namespace, EventFilter filter) {
        List<AccessKind> wanted = ALL_KINDS.stream()
                .filter(kind ->
                        filter.getKindsCount() == 0 || filter.getKindsList().contains(kind))
                .map(EventSelection::accessKind)
                .toList();
        if (filter.getAllNamespaces()
                || wanted.isEmpty()
                || wanted.stream()
                        .anyMatch(kind -> permissions.allowsSome(AccessAction.ACCESS_ACTION_READ, kind, namespace))) {
            permissions.requireAny();
        } else {
            permissions.require(RequiredPermission.read(wanted.get(0), namespace, NameRange.ALL));
        }
    }

    /** The scoped keys whose changes can produce a selected event. */
    KeyRange range() {
        return range;
    }

    EventFilter filter() {
        return filter;
    }

    boolean coversNamespace(ChangeEvent event) {
        return filter.getAllNamespaces() || event.getNamespace().equals(namespace);
    }

    boolean isTooOld(ChangeEvent event) {
        return event.getAtMs() < filter.getSinceMs();
    }

    boolean includes(ChangeEvent event) {
        return !isTooOld(event)
                && (filter.getUntilMs() == 0 || event.getAtMs() < filter.getUntilMs())
                && (!filter.getRetainedOnly() || event.getRetained())
                && includesSubject(event);
    }

    /** Tests what an event is about and who made it. {@link EventIndex} groups the operators' changes by the fields that this reads. */
    boolean includesSubject(ChangeEvent event) {
        if (!kinds.contains(event.getKind()) || !coversNamespace(event) || !matchesPrincipal(event)) {
            return false;
        } else if (!event.getConfig().hasRequest()) {
            return matches(event.getName()) && isAllowed.test(permission(event, event.getName()));
        }
        List<String> targets = event.getConfig().getRequest().getTargetsList().stream()
                .map(ConfigEvents::name)
                .toList();
        return targets.stream().anyMatch(this::matches)
                && targets.stream().allMatch(target -> isAllowed.test(permission(event, target)));
    }

    private boolean matches(String name) {
        return contains(name, namePart);
    }

    private boolean matchesPrincipal(ChangeEvent event) {
        return contains(event.getPrincipal().isEmpty() ? "anonymous" : event.getPrincipal(), principalPart)
                || contains(event.getConfig().getAuthor(), principalPart)
                || contains(event.getConfig().getReview().getApprover(), principalPart);
    }

    private static boolean contains(String text, String part) {
        return part.isEmpty() || text.toLowerCase(Locale.ROOT).contains(part);
    }

    private static RequiredPermission permission(ChangeEvent event, String name) {
        AccessKind kind = accessKind(event.getKind());
        return kind == AccessKind.ACCESS_KIND_ACCESS || kind == AccessKind.ACCESS_KIND_CLUSTER
                ? RequiredPermission.of(kind, AccessAction.ACCESS_ACTION_READ)
                : RequiredPermission.read(kind, event.getNamespace(), names(event, name));
    }

    private static NameRange names(ChangeEvent event, String name) {
        return switch (event.getKind()) {
            case EVENT_KIND_KEY -> ConsulKeys.neededToList(event.getKey().getKey());
            case EVENT_KIND_TRAFFIC -> NameRange.of(PolicyParser.GROUP + "/" + name);
            case EVENT_KIND_CONFIG ->
                name.indexOf('/') == name.length() - 1
                        ? NameRange.prefix(ByteString.copyFromUtf8(name))
                        : NameRange.of(name);
            default -> NameRange.of(name);
        };
    }

    private static AccessKind accessKind(EventKind kind) {
        return switch (kind) {
            case EVENT_KIND_KEY -> AccessKind.ACCESS_KIND_KEYS;
            case EVENT_KIND_SERVICE, EVENT_KIND_HEALTH -> AccessKind.ACCESS_KIND_SERVICES;
            case EVENT_KIND_CONFIG, EVENT_KIND_TRAFFIC -> AccessKind.ACCESS_KIND_CONFIGURATION;
            case EVENT_KIND_REGION -> AccessKind.ACCESS_KIND_CLUSTER;
            case EVENT_KIND_LOCK -> AccessKind.ACCESS_KIND_LOCKS;
            case EVENT_KIND_ACCESS, EVENT_KIND_UNSPECIFIED, UNRECOGNIZED -> AccessKind.ACCESS_KIND_ACCESS;
        };
    }
}
