package dev.store.server.configuration.release;

import com.google.common.collect.Sets;
import com.google.protobuf.Message;
import dev.store.api.configuration.Harm;
import dev.store.api.v1.ConfigDecideReleaseRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigReleaseStep;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One write of configuration, whichever call, approval, link or job makes it. {@link Evaluation} validates it and derives its
 * {@linkplain Effect effects}, {@link ChangeSetWrite} checks their approval, and only then does {@link Transaction} turn them into records.
 *
 * @param method the call that makes this write directly, which names it in the audit log
 * @param request that call's request
 * @param allowed the ids of the harms that the write may do
 * @param step set if the edits are a step of a staged release
 * @param originals for copies from another region: each version with its origin, and its author, comment and review there
 */
public record ChangeSet(
        MethodDescriptor<?, ?> method,
        Message request,
        List<Edit> edits,
        String author,
        String comment,
        List<String> allowed,
        Set<Option> options,
        @Nullable ConfigReleaseStep step,
        Map<EntryName, ConfigEntry> originals) {

    /** How a write differs from an ordinary publication. */
    public enum Option {
        /** Creates a version even if its entry is unchanged. */
        ALWAYS_NEW_VERSION,
        /** A gateway may name services that do not exist yet. */
        UNKNOWN_SERVICES,
        /** A broken reference of a new entry is only a warning. */
        NEW_MAY_BE_UNRESOLVED,
        /** It comes from a plan, whose source has all its entries. No entry may begin to use one of them during the write. */
        PLANNED,
        /** The home of a copied group has decided on the content and the schemas, perhaps by force. */
        COPY,
        /** It ends a release as was agreed when that release passed the pipeline, so nothing may refuse it. */
        AGREED
    }

    static ChangeSet of(MethodDescriptor<?, ?> method, Message request, List<? extends Edit> edits) {
        return new ChangeSet(method, request, List.copyOf(edits), "", "", List.of(), Set.of(), null, Map.of());
    }

    /** The end of a release, which the server makes by itself. */
    public static ChangeSet agreed(List<? extends Edit> edits, String author, String comment) {
        return of(ConfigGrpc.getDecideReleaseMethod(), ConfigDecideReleaseRequest.getDefaultInstance(), edits)
                .by(author, comment)
                .with(Option.AGREED, true);
    }

    ChangeSet by(String author, String comment) {
        ConfigRequests.authorAndComment(author, comment);
        return new ChangeSet(method, request, edits, author, comment, allowed, options, step, originals);
    }

    ChangeSet allowing(List<String> harms) {
        List<String> all = Stream.concat(allowed.stream(), HarmCheck.validated(harms).stream())
                .toList();
        return new ChangeSet(method, request, edits, author, comment, all, options, step, originals);
    }

    /** The same edits without a refusal for any harm, so that an evaluation can list them all. */
    public ChangeSet allowingAll() {
        return allowing(Harm.ids());
    }

    ChangeSet with(Option option, boolean wanted) {
        Set<Option> all = wanted ? Set.copyOf(Sets.union(options, Set.of(option))) : options;
        return new ChangeSet(method, request, edits, author, comment, allowed, all, step, originals);
    }

    ChangeSet staged(@Nullable ConfigReleaseStep step) {
        return new ChangeSet(method, request, edits, author, comment, allowed, options, step, originals);
    }

    /** The same edits as copies. Their home has decided on every harm but the references, which differ between regions. */
    public ChangeSet copying(Map<EntryName, ConfigEntry> originals) {
        return new ChangeSet(method, request, edits, author, comment, allowed, options, step, originals)
                .allowing(Harm.ids().stream()
                        .filter(id -> !id.equals(Harm.BROKEN_REFERENCES.id()))
                        .toList())
                .with(Option.COPY, true)
                .with(Option.ALWAYS_NEW_VERSION, true);
    }

    boolean has(Option option) {
        return options.contains(option);
    }

    /** The request with its namespace, which the write of a change request may leave empty. */
    public Message requestIn(String namespace) {
        return request.toBuilder()
                .setField(request.getDescriptorForType().findFieldByName("namespace"), namespace)
                .build();
    }
}
