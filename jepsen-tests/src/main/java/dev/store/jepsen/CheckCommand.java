package dev.store.jepsen;

import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.history.History;
import dev.store.jepsen.run.HistoryChecks;
import dev.store.jepsen.run.RunResult;
import dev.store.jepsen.run.Runner;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code jepsen check} command: run the checkers on a saved history. */
@Command(name = "check", mixinStandardHelpOptions = true, description = "Run the checkers on a saved history.")
final class CheckCommand implements Callable<Integer> {
    @Parameters(paramLabel = "HISTORY", description = "A history.edn file.")
    private Path file = Path.of("history.edn");

    @Override
    public Integer call() {
        History history = History.read(file);
        List<Verdict> verdicts = HistoryChecks.verdicts(history);
        verdicts.forEach(System.out::println);
        RunResult.Status status = Runner.worst(verdicts, new ArrayList<>());
        System.out.println(status);
        return status.exitCode();
    }
}
