package dev.store.jepsen;

import dev.store.harness.HarnessException;
import dev.store.jepsen.nemesis.Capability;
import picocli.CommandLine.Option;

/** The option {@code --no-skip}, for runs whose result must cover every fault. */
final class NoSkipOption {
    @Option(names = "--no-skip", description = "Fail at once if this machine cannot inject every fault.")
    private boolean noSkip;

    void check() {
        for (Capability capability : Capability.values()) {
            if (noSkip && !capability.unavailableReason().isEmpty()) {
                throw new HarnessException("--no-skip: " + capability.unavailableReason());
            }
        }
    }
}
