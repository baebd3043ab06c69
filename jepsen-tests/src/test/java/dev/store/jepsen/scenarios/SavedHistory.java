package dev.store.jepsen.scenarios;

import dev.store.harness.SharedCluster;
import dev.store.jepsen.history.HistoryRecorder;

/** Saves the history of a failed test beside the logs of the {@link SharedCluster}. */
final class SavedHistory {
    private SavedHistory() {}

    /** Returns a recorder for the current test. */
    static HistoryRecorder newRecorder() {
        HistoryRecorder recorder = new HistoryRecorder();
        SharedCluster.onFailure(directory -> recorder.history().writeTo(directory));
        return recorder;
    }
}
