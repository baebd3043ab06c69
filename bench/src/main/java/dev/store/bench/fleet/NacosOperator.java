package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import java.util.List;
import java.util.function.Consumer;

/**
 * Operates a cluster whose applications use Nacos' protocol, which shows no revisions. The revision of the entry is therefore the number
 * at its start. That of a service is the sum of its ports, which each wave of a deployment raises.
 */
final class NacosOperator extends StoreOperator {
    static long entryRevision(String content) {
        return Long.parseLong(content.substring(0, content.indexOf('x')));
    }

    @Override
    public void publish(Client client, ByteString content, Consumer<Long> done) {
        super.publish(client, content, _ -> done.accept(entryRevision(content.toStringUtf8())));
    }

    @Override
    public void lastRegistration(Client client, Consumer<Long> done) {
        instances(
                client,
                Profile.LARGE_SERVICE,
                all -> done.accept(all.stream()
                        .mapToLong(state -> state.getInstance().getPorts(0).getNumber())
                        .sum()));
    }

    @Override
    List<EventKind> expiryKinds() {
        return List.of(EventKind.EVENT_KIND_HEALTH, EventKind.EVENT_KIND_SERVICE);
    }

    /** A member also removes an instance when its connection closes. */
    @Override
    boolean isExpiry(ChangeEvent event) {
        return super.isExpiry(event) || (event.hasInstance() && event.getAction() == EventAction.EVENT_ACTION_DELETED);
    }

    /** The node is the instance's address, and the id is {@code PORT#CLUSTER}. */
    @Override
    String applicationId(String node, String id) {
        int end = id.indexOf('#');
        return end < 0 ? id : Profile.id(Profile.numberAt(node), Integer.parseInt(id, 0, end, 10) - Profile.PORT);
    }
}
