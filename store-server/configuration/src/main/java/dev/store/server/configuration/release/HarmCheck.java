package dev.store.server.configuration.release;

import dev.store.api.configuration.Harm;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.Caller;
import dev.store.server.configuration.content.reference.BrokenReference;
import dev.store.server.configuration.content.reference.ChangeReport;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the {@linkplain Harm harms} of one attempt of a write, and refuses those that its request does not allow. One refusal names
 * them all, so that the caller decides once.
 */
public final class HarmCheck {
    private static final Logger LOG = LoggerFactory.getLogger(HarmCheck.class);

    /** An error must fit into gRPC's trailers. */
    private static final int MAX_LISTED = 8;

    private static final int MAX_CHARACTERS = 3000;

    private final Set<String> allowed;
    private final boolean approval;

    /** The descriptions of each harm. */
    private final Map<Harm, Set<String>> found = new EnumMap<>(Harm.class);

    /**
     * @param allow the field {@code allow} of the request
     * @param approval whether the caller approves another principal's request
     */
    public HarmCheck(Collection<String> allow, boolean approval) {
        this.allowed = Set.copyOf(validated(allow));
        this.approval = approval;
    }

    static Collection<String> validated(Collection<String> ids) {
        for (String id : ids) {
            if (!Harm.ids().contains(id)) {
                throw ConfigRequests.invalid("allow", id, "one of " + String.join(", ", Harm.ids()));
            }
        }
        return ids;
    }

    /** Records a harm, unless there are no descriptions. */
    public HarmCheck add(Harm harm, List<String> descriptions) {
        if (!descriptions.isEmpty()) {
            found.computeIfAbsent(harm, _ -> new LinkedHashSet<>()).addAll(descriptions);
        }
        return this;
    }

    /**
     * Records what a proposed state does to references, and returns the warnings about them. It may block.
     *
     * @param mayBeUnresolved the entries for which a broken reference is only a warning
     */
    List<String> addReferences(
            ReferenceCheck check, Map<EntryName, ConfigEntry> proposed, Predicate<EntryName> mayBeUnresolved) {
        ChangeReport report = check.report(proposed);
        List<BrokenReference> broken = approval ? report.brokenForAnyReader() : report.broken();
        List<String> unchecked = approval ? List.of() : report.unchecked();
        List<String> lostReaders = report.lostReaders();
        add(
                Harm.BROKEN_REFERENCES,
                broken.stream()
                        .filter(one -> one.certain() && !mayBeUnresolved.test(one.entry()))
                        .map(BrokenReference::message)
                        .toList());
        add(Harm.UNCHECKED, unchecked);
        add(Harm.LOST_READERS, lostReaders);
        return Stream.of(report.summary(broken), unchecked, lostReaders)
                .flatMap(List::stream)
                .toList();
    }

    /** Fails if the attempt does a harm that the request does not allow. */
    public void enforce() {
        List<Harm> refused = found.keySet().stream()
                .filter(harm -> !allowed.contains(harm.id()))
                .toList();
        if (refused.isEmpty()) {
            return;
        }
        String ids = refused.stream().map(Harm::id).collect(Collectors.joining(","));
        String harms =
                refused.stream().map(harm -> describe(harm, refused.size())).collect(Collectors.joining("; "));
        throw new StoreException(
                refused.contains(Harm.BROKEN_REFERENCES) ? ErrorCode.PLACEHOLDER_UNRESOLVED : ErrorCode.UNSAFE_CHANGE,
                harms + "; to make the change anyway, "
                        + (approval ? "its requester must submit it again with --allow " : "pass --allow ") + ids,
                Map.of(Harm.DETAIL, ids),
                null);
    }

    private String describe(Harm harm, int harms) {
        String text = (harm == Harm.BROKEN_REFERENCES ? "the change would break references: " : "")
                + String.join("; ", shortened(List.copyOf(found.getOrDefault(harm, Set.of()))));
        int limit = MAX_CHARACTERS / harms;
        return text.length() > limit ? text.substring(0, limit) + "..." : text;
    }

    /** The descriptions that quote no content and do not depend on the caller's permissions, so that anyone may see them. */
    List<String> warnings() {
        return Stream.of(Harm.LOST_PROTECTION, Harm.EMPTY_CONTENT, Harm.REJECTED_VERSION)
                .flatMap(harm -> found.getOrDefault(harm, Set.of()).stream())
                .toList();
    }

    /** The descriptions of each harm that was found. */
    Map<Harm, Set<String>> found() {
        return found;
    }

    /** Logs the protection that a committed write has removed, because the audit log may be off. */
    void log(Caller caller) {
        found.getOrDefault(Harm.LOST_PROTECTION, Set.of())
                .forEach(lost -> LOG.warn(
                        "protection removed: namespace={} principal={}: {}",
                        caller.namespace(),
                        caller.principal(),
                        lost));
    }

    public static List<String> shortened(List<String> all) {
        return all.size() <= MAX_LISTED
                ? all
                : Stream.concat(all.stream().limit(MAX_LISTED), Stream.of("and " + (all.size() - MAX_LISTED) + " more"))
                        .toList();
    }
}
