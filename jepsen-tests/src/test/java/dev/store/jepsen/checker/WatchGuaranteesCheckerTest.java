package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the watch checker reports a violation of each watch guarantee. */
class WatchGuaranteesCheckerTest {
    private static final Change A = new Change(2, "a", "1");
    private static final Change B = new Change(3, "b", "1");
    private static final Change B2 = new Change(3, "c", "1");
    private static final Change C = new Change(4, "a", null);
    private static final Change D = new Change(6, "d", "1");
    private static final Timeline TIMELINE = new Timeline(List.of(A, B, B2, C, D));

    private static List<String> problems(WatchMessage... sightings) {
        return new WatchGuaranteesChecker()
                .check("w", List.of(sightings), change -> true, TIMELINE, 6)
                .problems();
    }

    private static WatchMessage began(long revision) {
        return new WatchMessage.Created(revision);
    }

    private static WatchMessage events(Change... changes) {
        return new WatchMessage.Events(List.of(changes), false);
    }

    @Test
    void aWatcherThatSeesEverythingPasses() {
        assertThat(problems(
                        began(2),
                        events(A),
                        new WatchMessage.Progress(2),
                        events(B, B2, C),
                        began(5),
                        new WatchMessage.Progress(5),
                        events(D)))
                .isEmpty();
        assertThat(problems(began(3), events(B, B2), events(C), events(D))).isEmpty();
    }

    @Test
    void onlyWatchedKeysAreExpected() {
        Verdict verdict = new WatchGuaranteesChecker()
                .check(
                        "w",
                        List.of(began(1), events(A), events(C)),
                        change -> change.key().equals("a"),
                        TIMELINE,
                        6);

        assertThat(verdict.valid()).as(verdict.toString()).isTrue();
    }

    @Test
    void orderedIsChecked() {
        assertThat(problems(began(2), events(A), events(C), events(B, B2), events(D)))
                .anySatisfy(problem -> assertThat(problem).startsWith("Ordered").contains("r3 b=1 after revision 4"));
    }

    @Test
    void uniqueIsChecked() {
        assertThat(problems(began(2), events(A), events(B, B2, C), events(D, D)))
                .singleElement()
                .asString()
                .startsWith("Unique")
                .contains("r6 d=1 arrived again");
    }

    @Test
    void reliableIsChecked() {
        assertThat(problems(began(2), events(A), events(C), events(D)))
                .hasSize(2)
                .allMatch(p -> p.startsWith("Reliable"));
        assertThat(problems(began(2), events(A), events(B, B2, C)))
                .singleElement()
                .asString()
                .startsWith("Reliable")
                .contains("r6 d=1 is missing");
    }

    @Test
    void eventsThatNeverHappenedAreCaught() {
        assertThat(problems(began(2), events(A), events(B, B2, C), events(new Change(6, "d", "2"))))
                .anySatisfy(problem -> assertThat(problem).contains("r6 d=2 never happened"));
    }

    @Test
    void atomicIsChecked() {
        assertThat(problems(began(2), events(A), events(B), events(B2), events(C), events(D)))
                .anySatisfy(problem -> assertThat(problem).startsWith("Atomic"));
        assertThat(problems(
                        began(2),
                        events(A),
                        new WatchMessage.Events(List.of(B), true),
                        events(B2),
                        events(C),
                        events(D)))
                .isEmpty();
    }

    @Test
    void resumableIsChecked() {
        assertThat(problems(began(2), events(A), began(4), events(C), events(D)))
                .anySatisfy(
                        problem -> assertThat(problem).startsWith("Resumable").contains("resumed at 4"));
        assertThat(problems(began(2), events(A), began(3), events(C), events(D)))
                .allMatch(problem -> problem.startsWith("Resumable"))
                .hasSize(2);
        assertThat(problems(began(2), events(A), events(B, B2), began(4), events(B, B2), events(C), events(D)))
                .anySatisfy(
                        problem -> assertThat(problem).startsWith("Resumable").contains("again"));
    }

    @Test
    void bookmarkableIsChecked() {
        assertThat(problems(began(2), events(A), new WatchMessage.Progress(3), events(B, B2, C), events(D)))
                .anySatisfy(problem ->
                        assertThat(problem).startsWith("Bookmarkable").contains("is missing"))
                .anySatisfy(problem ->
                        assertThat(problem).startsWith("Bookmarkable").contains("after progress at 3"));
    }

    @Test
    void aWatchThatNeverBeganIsNoPass() {
        assertThat(problems()).containsExactly("the watch was never created");
    }

    @Test
    void changesBelowTheCompactionRevisionMayBeMissed() {
        assertThat(problems(began(2), events(A), new WatchMessage.Compacted(4), began(4), events(C), events(D)))
                .isEmpty();
    }

    @Test
    void aChangeAtTheCompactionRevisionMayNotBeMissed() {
        assertThat(problems(began(2), events(A), new WatchMessage.Compacted(4), began(4), events(D)))
                .anySatisfy(problem -> assertThat(problem).contains("r4 a deleted is missing"));
    }

    @Test
    void aCompactionErrorForARetainedRevisionIsCaught() {
        assertThat(problems(
                        began(2),
                        events(A),
                        new WatchMessage.Compacted(2),
                        began(3),
                        events(B, B2),
                        events(C),
                        events(D)))
                .anySatisfy(problem -> assertThat(problem).contains("cancelled as compacted"));
    }
}
