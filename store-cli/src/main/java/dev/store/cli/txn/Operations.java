package dev.store.cli.txn;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.TxnOp;
import dev.store.cli.keys.KeyArguments;
import java.util.List;

/** Builds the operations {@code put}, {@code get} and {@code del} of a transaction's text form. */
final class Operations {
    private Operations() {}

    static TxnOp of(String name, List<ByteString> parameters, OperationOptions options) {
        TxnOp operation = switch (name) {
            case "put" -> put(parameters, options);
            case "get", "range" -> get(parameters, options);
            case "del", "delete" -> del(parameters, options);
            default -> throw new IllegalArgumentException("\"" + name + "\" (expected: put, get or del)");
        };
        options.requireAllKnown(name);
        return operation;
    }

    private static TxnOp put(List<ByteString> parameters, OperationOptions options) {
        boolean keepValue = options.flag("--keep-value");
        int wanted = keepValue ? 1 : 2;
        if (parameters.size() != wanted) {
            throw new IllegalArgumentException("put: " + parameters.size() + " parameters (expected: "
                    + (keepValue ? "KEY --keep-value" : "KEY VALUE") + "; quote arguments that contain spaces)");
        }
        return TxnOp.newBuilder()
                .setPut(Put.newBuilder()
                        .setKey(parameters.get(0))
                        .setValue(keepValue ? ByteString.EMPTY : parameters.get(1))
                        .setKeepValue(keepValue)
                        .setKeepLease(options.flag("--keep-lease"))
                        .setLeaseId(options.number("--lease"))
                        .setReturnPrevious(options.flag("--prev")))
                .build();
    }

    private static TxnOp get(List<ByteString> parameters, OperationOptions options) {
        return TxnOp.newBuilder()
                .setRange(Range.newBuilder()
                        .setKeys(selector("get", parameters, options))
                        .setLimit(options.number("--limit"))
                        .setKeysOnly(options.flag("--keys-only"))
                        .setCountOnly(options.flag("--count-only")))
                .build();
    }

    private static TxnOp del(List<ByteString> parameters, OperationOptions options) {
        return TxnOp.newBuilder()
                .setDelete(Delete.newBuilder()
                        .setKeys(selector("del", parameters, options))
                        .setReturnPrevious(options.flag("--prev")))
                .build();
    }

    private static KeySelector selector(String name, List<ByteString> parameters, OperationOptions options) {
        if (parameters.isEmpty() || parameters.size() > 2) {
            throw new IllegalArgumentException(
                    name + ": expected KEY, KEY END, KEY --prefix or KEY --from-key; quote arguments that"
                            + " contain spaces");
        }
        return KeyArguments.selector(
                parameters.get(0),
                options.flag("--prefix"),
                options.flag("--from-key"),
                parameters.size() == 2 ? parameters.get(1) : null);
    }
}
