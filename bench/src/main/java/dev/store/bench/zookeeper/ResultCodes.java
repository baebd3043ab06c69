package dev.store.bench.zookeeper;

import dev.store.bench.load.Operation;
import org.apache.zookeeper.KeeperException;

/** Converts ZooKeeper result codes to operation outcomes. */
final class ResultCodes {
    private ResultCodes() {}

    static boolean isOk(int code) {
        return code == KeeperException.Code.OK.intValue();
    }

    /** Returns the name of a result code. */
    static String name(int code) {
        KeeperException.Code known = KeeperException.Code.get(code);
        return known == null ? "CODE_" + code : known.name();
    }

    /** Completes an operation with the result of its last request. */
    static void complete(int code, Operation.Callback done) {
        if (isOk(code)) {
            done.succeeded();
        } else {
            done.failed(name(code));
        }
    }
}
