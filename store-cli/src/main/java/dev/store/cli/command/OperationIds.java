package dev.store.cli.command;

import dev.store.api.v1.OperationId;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;

/** Generates the operation id that makes a command's write idempotent. */
public final class OperationIds {
    private OperationIds() {}

    /** Returns the first operation id of a new, random client id. */
    public static OperationId next() {
        return OperationId.newBuilder()
                .setClientId(random())
                .setSequence(1)
                .setAcknowledgedBelow(1)
                .build();
    }

    /** Returns a non-zero random number. Two commands with the same client id would receive each other's results. */
    private static long random() {
        long number = 0;
        // SecureRandom reads the same device, but loading its providers takes as long as the request itself.
        try (InputStream device = new FileInputStream("/dev/urandom")) {
            byte[] bytes = device.readNBytes(Long.BYTES);
            if (bytes.length == Long.BYTES) {
                number = ByteBuffer.wrap(bytes).getLong();
            }
        } catch (IOException e) {
            number = 0;
        }
        while (number == 0) {
            number = new SecureRandom().nextLong();
        }
        return number;
    }
}
