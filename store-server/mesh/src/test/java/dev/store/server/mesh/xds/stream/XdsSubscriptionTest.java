package dev.store.server.mesh.xds.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.VersionedResource;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that an update names a resource only once, when it is removed and added while updates are held back. */
class XdsSubscriptionTest {
    private static final String NAME = "listener";
    private static final VersionedResource RESOURCE =
            new VersionedResource(NAME, Any.getDefaultInstance(), VersionedResource.Inputs.NONE, "1");

    private final XdsSubscription subscription = new XdsSubscription();

    @BeforeEach
    void sendAndRemove() {
        add();
        assertThat(next().changed()).containsExactly(RESOURCE);
        remove();
    }

    private void add() {
        subscription.add(new SubscribedResource(ResourceName.ofAll(NAME, "default"), subscription, item -> {}));
    }

    private void remove() {
        subscription.reportRemoval(Objects.requireNonNull(subscription.drop(NAME)));
    }

    private XdsSubscription.Update next() {
        return Objects.requireNonNull(subscription.next(false, item -> RESOURCE));
    }

    @Test
    void aResourceThatReturnsIsNotReportedAsRemoved() {
        add();
        XdsSubscription.Update update = next();

        assertThat(update.changed()).containsExactly(RESOURCE);
        assertThat(update.removed()).isEmpty();
        assertThat(subscription.next(false, item -> RESOURCE)).isNull();
    }

    @Test
    void aResourceThatReturnsAndLeavesBeforeItIsReadyIsRemoved() {
        add();
        assertThat(subscription.next(false, item -> null)).isNull();
        remove();

        assertThat(next().removed()).containsExactly(NAME);
    }

    @Test
    void aRepeatedRemovalIsReportedOnce() {
        subscription.retryRemoval(List.of(NAME));

        assertThat(next().removed()).containsExactly(NAME);
    }

    @Test
    void aRejectedRemovalIsRepeatedIfTheResourceReturnsOnlyBriefly() {
        List<String> rejected = next().removed();
        add();
        subscription.retryRemoval(rejected);
        remove();

        assertThat(next().removed()).containsExactly(NAME);
    }
}
