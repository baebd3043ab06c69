package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ResponseHeader;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Tests how many clients spread over the members. No connections are made. */
class EndpointsTest {
    private static final List<String> ADDRESSES = List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");

    private static Endpoints endpoints(boolean byChance) {
        return new Endpoints(ADDRESSES, new ChannelFactory(InsecureChannelCredentials.create(), 10), byChance);
    }

    @Test
    void clientsOfAMemberThatFailsSpreadOverAllOthers() {
        Map<String, Integer> met = new TreeMap<>();
        for (int i = 0; i < 300; i++) {
            Endpoints endpoints = endpoints(true);
            Endpoint first = endpoints.pick(null);
            while (!first.address().endsWith(":1")) {
                first = endpoints.pick(first);
            }
            first.failed(ErrorCode.CONNECTION_LOST, first.channel());
            met.merge(endpoints.pick(first).address(), 1, Integer::sum);
            endpoints.close();
        }
        assertThat(met).containsOnlyKeys(ADDRESSES.subList(1, 3));
        assertThat(met.values()).allSatisfy(count -> assertThat(count).isBetween(100, 200));
    }

    @Test
    void anOverloadedMemberCausesFailover() {
        Endpoints endpoints = endpoints(false);
        Endpoint full = endpoints.pick(null);
        full.failed(ErrorCode.OVERLOADED, full.channel());

        assertThat(endpoints.pick(null)).isNotSameAs(full).isSameAs(endpoints.pick(null));
        endpoints.close();
    }

    @Test
    void everyMemberIsTriedBeforeAnyIsRetried() {
        Endpoints endpoints = endpoints(true);
        List<Endpoint> tried = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            tried.add(endpoints.pickOther(tried));
        }
        assertThat(tried).extracting(Endpoint::address).containsExactlyInAnyOrderElementsOf(ADDRESSES);
        assertThat(endpoints.pickOther(tried)).isIn(tried);
        endpoints.close();
    }

    @Test
    void aNewMemberIsTheFirstChoiceOfItsShareOfClientsAndTheOthersKeepTheirs() {
        String added = "127.0.0.1:4";
        List<String> more = new ArrayList<>(ADDRESSES);
        more.add(added);
        int moved = 0;
        for (int i = 0; i < 2_000; i++) {
            Endpoints endpoints = endpoints(true);
            Endpoint before = endpoints.pick(null);
            endpoints.replace(more);
            assertThat(endpoints.pick(null)).isSameAs(before);
            String first = endpoints.ranked().get(0).address();
            assertThat(first).isIn(before.address(), added);
            moved += first.equals(added) ? 1 : 0;
        }
        assertThat(moved).isBetween(350, 650);
    }

    @Test
    void onlyRecentWritesDrawAClientToTheLeader() {
        Endpoints endpoints = endpoints(true);
        WriteRouter router = new WriteRouter(endpoints);
        long start = System.nanoTime();
        for (int i = 0; i < WriteRouter.WRITES_BEFORE_ROUTING; i++) {
            assertThat(router.writesOften(start)).isFalse();
            router.acknowledged(endpoints.pick(null), ResponseHeader.getDefaultInstance());
        }
        assertThat(router.writesOften(start)).isTrue();
        assertThat(router.writesOften(System.nanoTime() + WriteRouter.WINDOW_NANOS))
                .isFalse();
    }

    @Test
    void aRetryGoesToTheNextMemberEvenIfItsBackoffOutlastsThePenalty() {
        Endpoints endpoints = endpoints(true);
        Endpoint dead = endpoints.pick(null);
        dead.failed(ErrorCode.CONNECTION_LOST, dead.channel());
        while (dead.avoided(System.nanoTime())) {
            LockSupport.parkNanos(dead.avoidUntilNanos() - System.nanoTime());
        }

        assertThat(endpoints.pick(null)).isNotSameAs(dead).isSameAs(endpoints.pick(null));
        endpoints.close();
    }

    @Test
    void theChannelsOfFormerMembersAreClosedInTheEnd() {
        Endpoints endpoints = endpoints(false);
        ManagedChannel current = endpoints.at("127.0.0.1:4").channel();
        ManagedChannel former = endpoints.at("127.0.0.1:5").channel();
        for (int i = 0; i < Endpoints.MAX_OTHERS; i++) {
            endpoints.at("127.0.0.1:4");
            endpoints.at("127.0.0.1:" + (6 + i));
        }

        assertThat(former.isShutdown()).isTrue();
        assertThat(current.isShutdown()).isFalse();
        endpoints.close();
    }
}
