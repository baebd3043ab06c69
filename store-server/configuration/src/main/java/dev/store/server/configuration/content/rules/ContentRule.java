package dev.store.server.configuration.content.rules;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigType;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Validates the contents of a configuration group that members themselves interpret, such as traffic policies. The rule
 * applies to every publication in that group, through any interface.
 */
public interface ContentRule {
    /** The name of the group. */
    String group();

    /**
     * The content that is about to be published for an entry.
     *
     * @param name the name of the entry in the group
     */
    record Draft(String name, ConfigType type, ByteString content) {}

    /**
     * Checks one content in isolation.
     *
     * @throws StoreException with SCHEMA_VIOLATED if it must not be published
     */
    void check(Draft draft);

    /**
     * Refuses a content that would get around the protection of a service. It runs whenever a content is about to reach further
     * clients, and on stored contents for the status of a member.
     */
    default void authorize(String namespace, Draft draft, Publisher publisher) {}

    /**
     * Describes the protection, such as TLS or authorization, that a change of an entry removes.
     *
     * @param draft null if the step has no new content
     */
    default List<String> lostProtection(String namespace, String name, ReleaseStep step, @Nullable Draft draft) {
        return List.of();
    }

    /**
     * Checks that the services that a content needs exist.
     *
     * @throws StoreException with SCHEMA_VIOLATED if one does not
     */
    default void checkServices(String namespace, Draft draft) {}

    /**
     * Checks the contents of one publication against each other and against the other entries of the group.
     *
     * @param requireWrite fails unless the caller may write the named entry of the group
     * @return whether the result depends on other entries, so that the publication must be checked again if the group changes first
     * @throws StoreException if the contents must not be published
     */
    boolean checkTogether(String namespace, List<Draft> drafts, Consumer<String> requireWrite);
}
