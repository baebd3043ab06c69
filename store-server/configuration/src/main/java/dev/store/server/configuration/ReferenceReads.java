package dev.store.server.configuration;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigReference;
import dev.store.api.v1.ConfigReferencesRequest;
import dev.store.api.v1.ConfigReferencesResponse;
import dev.store.api.v1.ConfigUser;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.reference.ReferenceCheck;
import dev.store.server.configuration.content.reference.ReferenceGraph;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.kernel.records.ConfigHeads;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Serves one call of {@code Config.References}. */
final class ReferenceReads {
    private final EntryName name;
    private final PermissionSet permissions;
    private final ConfigKeyspaceReader stored;
    private final ReferenceGraph graph;
    private final ConfigReferencesResponse.Builder response = ConfigReferencesResponse.newBuilder();

    private ReferenceReads(ConfigContext context, Caller caller, EntryName name, KeyspaceView view) {
        this.name = name;
        this.permissions = context.authorizer().permissions(caller);
        this.stored = new ConfigKeyspaceReader(view);
        this.graph = context.references().graph(view);
    }

    static CompletableFuture<ConfigReferencesResponse> run(
            ConfigContext context, Caller caller, ConfigReferencesRequest request) {
        EntryName name = ConfigRequests.entry(caller.namespace(), request.getKey());
        Requests.read(request.getRead());
        return context.records().reads().compute(caller, request.getRead(), view -> {
            ReferenceReads read = new ReferenceReads(context, caller, name, view);
            ReferenceCheck check = context.references().check(caller, view);
            read.addUses(check);
            read.addUsers();
            check.problem(name).ifPresent(broken -> read.response.setProblem(broken.message()));
            return read.response
                    .setHeader(context.headers().at(view.revision()))
                    .setNeedsApproval(
                            context.approvalRules(view, name.namespace()).covers(name))
                    .build();
        });
    }

    private void addUses(ReferenceCheck check) {
        if (isSecret(name)) {
            response.setUsesWithheld(true);
            return;
        }
        List<Reference> references = Stream.concat(
                        graph.written(name).stream(), check.references(name, other -> null).stream())
                .distinct()
                .toList();
        response.setMore(references.size() > Limits.CONFIG_PAGE_ENTRIES);
        references.stream().limit(Limits.CONFIG_PAGE_ENTRIES).forEach(reference -> {
            EntryName target = reference.target();
            response.addUses(ConfigReference.newBuilder()
                    .setGroup(target.group())
                    .setName(target.name())
                    .setSpringImport(reference.kind() != Reference.Kind.PLACEHOLDER)
                    .setOptional(reference.kind() == Reference.Kind.OPTIONAL_IMPORT)
                    .setMissing(!reference.isPattern()
                            && mayRead(target)
                            && stored.find(target).filter(ConfigHeads::isLive).isEmpty()));
        });
    }

    /** A hidden user ends its branch, because the entries behind it would show what it refers to. */
    private void addUsers() {
        Set<EntryName> seen = new HashSet<>(Set.of(name));
        Set<EntryName> level = Set.of(name);
        for (boolean direct = true; !level.isEmpty(); direct = false) {
            Set<EntryName> next = new HashSet<>();
            for (EntryName user : graph.directUsers(level)) {
                if (!seen.add(user)) {
                    continue;
                }
                if (!mayRead(user) || (isSecret(user) && !permissions.allows(Secrets.permission(user)))) {
                    response.setHiddenUsers(response.getHiddenUsers() + 1);
                } else if (response.getUsedByCount() == Limits.CONFIG_PAGE_ENTRIES) {
                    response.setMore(true);
                } else {
                    next.add(user);
                    response.addUsedBy(
                            ConfigUser.newBuilder().setKey(user.toKey()).setDirect(direct));
                }
            }
            level = next;
        }
    }

    private boolean isSecret(EntryName entry) {
        return stored.find(entry).filter(ConfigRecord::getSecret).isPresent();
    }

    private boolean mayRead(EntryName entry) {
        return permissions.allows(ConfigPermissions.readPermission(entry));
    }
}
