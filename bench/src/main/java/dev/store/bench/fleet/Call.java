package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.error.StoreException;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.util.function.Consumer;

/** The client's side of a stream. */
interface Call {
    /** Sends a request, and half-closes the stream if its method takes only one. */
    void send(MessageLite request);

    /** Closes the stream without calling its listener. */
    void cancel();

    /** Receives the serialized responses of a stream. */
    @FunctionalInterface
    interface Receiver {
        void accept(ByteString response) throws IOException;
    }

    /** Opens streams. */
    @FunctionalInterface
    interface Factory {
        Call open(MethodDescriptor<?, ?> method, Receiver receiver, Consumer<StoreException> onFailure);
    }
}
