package dev.store.server.discovery.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests where the callers of a service that needs two healthy instances go. */
class FailoverChoiceTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            enough local instances           | 2 | true  | false | us:GOOD             | us | ''
            the first fresh region           | 1 | true  | false | us:DOUBTFUL ap:GOOD | '' | ap
            protection beats a stale copy    | 0 | true  | false | us:DOUBTFUL         | '' | ''
            a stale copy beats nothing       | 0 | false | false | us:DOUBTFUL         | '' | us
            a chosen copy may become stale   | 0 | true  | false | us:DOUBTFUL         | us | us
            healthy ones beat a stale copy   | 1 | true  | false | us:DOUBTFUL         | us | ''
            an evacuation                    | 2 | true  | true  | us:GOOD             | '' | us
            two evacuated regions            | 2 | true  | true  | us:DOUBTFUL         | us | ''
            no evacuation to a standby       | 2 | true  | true  | service:b:GOOD      | '' | ''
            a standby during an evacuation   | 0 | true  | true  | service:b:GOOD      | '' | service:b
            no target has instances          | 0 | false | false | ''                  | us | ''
            """)
    void chooses(
            String name,
            int healthy,
            boolean serving,
            boolean evacuated,
            String targets,
            String current,
            String expected) {
        List<FailoverChoice.Target> usable = Stream.of(targets.split(" +", -1))
                .filter(target -> !target.isEmpty())
                .map(target -> target.split(":(?=[A-Z])", -1))
                .map(parts -> new FailoverChoice.Target(parts[0], FailoverChoice.Trust.valueOf(parts[1])))
                .toList();

        FailoverChoice choice = new FailoverChoice(healthy, healthy >= 2, serving, false, usable);
        assertThat((evacuated ? choice.evacuating(current) : choice).best(current))
                .isEqualTo(expected);
    }
}
