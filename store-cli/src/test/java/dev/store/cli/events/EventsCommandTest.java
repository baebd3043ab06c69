package dev.store.cli.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventKind;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.ListEventsResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.WatchEventsRequest;
import dev.store.api.v1.WatchEventsResponse;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests {@code store events} against a scripted member. */
class EventsCommandTest {
    @Test
    void pagesAndTheRestOfALargeRevisionArePrintedOldestFirst() throws IOException {
        Map<String, ListEventsResponse.Builder> pages = Map.of(
                "0+0", page(9, event(9, "d"), event(9, "e")).setTruncated(true),
                "10+2", page(9, event(9, "f")).setTruncated(true),
                "10+3", page(8, event(9, "g"), event(8, "c")),
                "8+0",
                        page(0, event(2, "a"), event(2, "b"))
                                .setDroppedUntilMs(1_000)
                                .setCompactedUntilMs(2_000));
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(
                EventsGrpc.getListMethod(),
                request -> Objects.requireNonNull(pages.get(request.getBeforeRevision() + "+" + request.getSkip()))
                        .build()))) {
            CommandRun all = CommandRun.against(member.endpoint()).run("events");
            CommandRun some = CommandRun.against(member.endpoint()).run("events", "--limit", "4", "-o", "json");

            assertThat(names(all)).isEqualTo("abcdefg");
            assertThat(all.err()).contains("until 1970-01-01T00:00:01Z are missing", "00:00:02Z, only the operators");
            assertThat(some.out()).contains("\"complete\":false").doesNotContain("g/c");
            assertThat(some.err()).contains("the latest 4 events");
        }
    }

    @Test
    void aFollowerPrintsEachEventOnceAcrossABrokenStreamAndACompaction() throws IOException {
        AtomicInteger lists = new AtomicInteger();
        ScriptedMember.Stub<WatchEventsRequest, WatchEventsResponse> watch =
                new ScriptedMember.Stub<>(EventsGrpc.getWatchMethod(), (request, call) -> {
                    ErrorCode end = ErrorCode.PERMISSION_DENIED;
                    if (request.getStartRevision() == 10) {
                        call.onNext(WatchEventsResponse.newBuilder()
                                .setRevision(10)
                                .addEvents(event(10, "a"))
                                .build());
                        call.onNext(WatchEventsResponse.newBuilder()
                                .setRevision(10)
                                .setFragment(true)
                                .addEvents(event(11, "b"))
                                .build());
                        end = ErrorCode.NOT_READY;
                    } else if (request.getStartRevision() == 11) {
                        end = ErrorCode.COMPACTED;
                    }
                    call.onError(GrpcErrors.toGrpc(new StoreException(end, "the end")));
                });
        try (ScriptedMember member = ScriptedMember.start(
                watch,
                ScriptedMember.unary(
                        EventsGrpc.getListMethod(),
                        _ -> lists.getAndIncrement() == 0
                                ? page(0, event(9, "x")).build()
                                : page(0, event(11, "b"), event(11, "c"), event(10, "a"))
                                        .setHeader(ResponseHeader.newBuilder().setRevision(11))
                                        .build()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("events", "--follow");

            assertThat(names(run)).isEqualTo("abc");
            assertThat(run.exitCode()).isEqualTo(ExitCode.DENIED);
        }
    }

    @Test
    void theUnfilteredEventsOfAnOlderMemberAreNotShown() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(
                EventsGrpc.getListMethod(),
                _ -> page(0, event(9, "a").toBuilder().clearSummary().build()).build()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("events");

            assertThat(run.exitCode()).isNotZero();
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).contains("older version");
        }
    }

    @Test
    void wrongFiltersAreRefused() throws IOException {
        try (ScriptedMember member = ScriptedMember.start()) {
            for (String wrong :
                    List.of("--since=yesterday", "--since=2027-01-08T03:00", "--kind=keys,x", "--name=", "--limit=0")) {
                CommandRun run = CommandRun.against(member.endpoint()).run("events", wrong);

                assertThat(run.exitCode()).as(wrong).isEqualTo(ExitCode.USAGE);
                assertThat(run.err()).contains(wrong.substring(0, wrong.indexOf('=')));
            }
        }
    }

    private static String names(CommandRun run) {
        return Pattern.compile("g/(.)")
                .matcher(run.out())
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining());
    }

    private static ListEventsResponse.Builder page(long next, ChangeEvent... events) {
        return ListEventsResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(9))
                .addAllEvents(List.of(events))
                .setNextBeforeRevision(next);
    }

    private static ChangeEvent event(long revision, String name) {
        return ChangeEvent.newBuilder()
                .setRevision(revision)
                .setKind(EventKind.EVENT_KIND_CONFIG)
                .setName("g/" + name)
                .setSummary("Entry deleted")
                .build();
    }
}
