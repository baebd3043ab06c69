package dev.store.server.testing;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.ConfigMessages.typed;

import dev.store.api.configuration.Harm;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigReferencesRequest;
import dev.store.api.v1.ConfigReferencesResponse;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.DiagnoseRequest;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.ReferenceReport;
import java.util.List;

/** A base class for the tests of references between entries. */
@WithMasterKey
public abstract class ReferringNode extends OneReviewNode {
    public static ConfigDraft.Builder yaml(String entry, String content) {
        return typed(entry, ConfigType.CONFIG_TYPE_YAML, content);
    }

    /** It allows every harm, so that its response describes them. */
    protected ConfigPublishRequest drafts(ConfigDraft.Builder... drafts) {
        return release(drafts).toBuilder()
                .setNamespace(namespace)
                .addAllAllow(Harm.ids())
                .build();
    }

    /** Returns the warnings. */
    protected List<String> publish(String token, ConfigDraft.Builder... drafts) {
        return config(token).publish(drafts(drafts)).getWarningsList();
    }

    protected ConfigDeleteRequest deletion(String entry) {
        return ConfigDeleteRequest.newBuilder()
                .setNamespace(namespace)
                .addAllAllow(Harm.ids())
                .addDeletions(ConfigDeletion.newBuilder().setKey(key(entry)))
                .build();
    }

    protected ConfigReferencesResponse references(String token, String entry) {
        return config(token)
                .references(ConfigReferencesRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key(entry))
                        .build());
    }

    protected ReferenceReport report(String token) {
        return MaintenanceGrpc.newBlockingStub(access.as(token))
                .diagnose(DiagnoseRequest.newBuilder().setReferences(true).build())
                .getReferences();
    }

    /** The lines of a report that are about this test's namespace, without that prefix. */
    protected List<String> own(List<String> lines) {
        String prefix = "namespace " + namespace + ": ";
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }
}
