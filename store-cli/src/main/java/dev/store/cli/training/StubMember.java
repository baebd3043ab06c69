package dev.store.cli.training;

import com.google.protobuf.MessageLite;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.DeleteResponse;
import dev.store.api.v1.DeleteResult;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.Port;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.PutResult;
import dev.store.api.v1.RangeResponse;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.ServiceSummary;
import io.grpc.okhttp.internal.framed.ErrorCode;
import io.grpc.okhttp.internal.framed.FrameReader;
import io.grpc.okhttp.internal.framed.FrameWriter;
import io.grpc.okhttp.internal.framed.Header;
import io.grpc.okhttp.internal.framed.HeadersMode;
import io.grpc.okhttp.internal.framed.Http2;
import io.grpc.okhttp.internal.framed.Settings;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import okio.Buffer;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.ByteString;
import okio.Okio;

/** A stub member for {@link Training}, which returns a fixed response for each method. */
final class StubMember implements Closeable {
    private final ServerSocket server;

    private StubMember(ServerSocket server) {
        this.server = server;
    }

    static StubMember start() throws IOException {
        return start(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    }

    /** Starts a stub that uses TLS. */
    static StubMember start(SSLContext context) throws IOException {
        SSLServerSocket server = (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        SSLParameters parameters = server.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        server.setSSLParameters(parameters);
        return start(server);
    }

    private static StubMember start(ServerSocket server) {
        StubMember member = new StubMember(server);
        Thread thread = new Thread(member::accept, "canned-member");
        thread.setDaemon(true);
        thread.start();
        return member;
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                BufferedSink sink = Okio.buffer(Okio.sink(socket.getOutputStream()));
                BufferedSource source = Okio.buffer(Okio.source(socket.getInputStream()));
                Http2 http2 = new Http2();
                FrameWriter writer = http2.newWriter(sink, false);
                FrameReader reader = http2.newReader(source, false);
                reader.readConnectionPreface();
                ConnectionHandler conversation = new ConnectionHandler(writer);
                writer.settings(new Settings());
                writer.flush();
                while (reader.nextFrame(conversation)) {
                    conversation.respond();
                }
            } catch (IOException e) {
                // The command has disconnected. Accept the next one.
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private static MessageLite responseFor(String path) {
        ResponseHeader header = ResponseHeader.newBuilder().setRevision(1).build();
        KeyValue entry = KeyValue.newBuilder()
                .setKey(com.google.protobuf.ByteString.copyFromUtf8("key"))
                .setValue(com.google.protobuf.ByteString.copyFromUtf8("value"))
                .setCreateRevision(1)
                .setModRevision(1)
                .setVersion(1)
                .setModifiedAtMs(1)
                .build();
        ConfigEntry version = ConfigEntry.newBuilder()
                .setKey(ConfigKey.newBuilder().setGroup("group").setName("name"))
                .setVersion(1)
                .setPublishedAtMs(1)
                .putLabels("a", "b")
                .build();
        return switch (path) {
            case "/store.v1.KV/Get" ->
                GetResponse.newBuilder().setHeader(header).setEntry(entry).build();
            case "/store.v1.KV/Put" ->
                PutResponse.newBuilder()
                        .setHeader(header)
                        .setResult(PutResult.getDefaultInstance())
                        .build();
            case "/store.v1.KV/Delete" ->
                DeleteResponse.newBuilder()
                        .setHeader(header)
                        .setResult(DeleteResult.newBuilder().setDeleted(1))
                        .build();
            case "/store.v1.KV/Range" ->
                RangeResponse.newBuilder()
                        .setHeader(header)
                        .setResult(RangeResult.newBuilder()
                                .addEntries(entry)
                                .setCount(1)
                                .setRevision(1))
                        .build();
            case "/store.v1.Config/List" ->
                ConfigListResponse.newBuilder().addEntries(version).build();
            case "/store.v1.Config/Get" ->
                ConfigGetResponse.newBuilder().setEntry(version).build();
            case "/store.v1.Config/History" ->
                ConfigHistoryResponse.newBuilder().addVersions(version).build();
            case "/store.v1.Discovery/ListServices" ->
                ListServicesResponse.newBuilder()
                        .addServices(ServiceSummary.newBuilder().setService("name"))
                        .build();
            case "/store.v1.Discovery/Resolve" ->
                ResolveResponse.newBuilder()
                        .setKnown(true)
                        .addInstances(InstanceState.newBuilder()
                                .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                                .setInstance(Instance.newBuilder()
                                        .addPorts(Port.newBuilder().setNumber(80))
                                        .putMetadata("a", "b")))
                        .build();
            // Every message can be empty.
            default -> ResponseHeader.getDefaultInstance();
        };
    }

    /** Handles the frames of one connection. */
    private static final class ConnectionHandler implements FrameReader.Handler {
        private final FrameWriter writer;
        private String path = "";
        private int pendingStream;

        ConnectionHandler(FrameWriter writer) {
            this.writer = writer;
        }

        /** Sends the response if a complete request has arrived. */
        void respond() throws IOException {
            if (pendingStream == 0) {
                return;
            }
            byte[] message = responseFor(path).toByteArray();
            Buffer data = new Buffer();
            data.writeByte(0);
            data.writeInt(message.length);
            data.write(message);
            writer.headers(
                    pendingStream,
                    List.of(new Header(":status", "200"), new Header("content-type", "application/grpc")));
            writer.data(false, pendingStream, data, (int) data.size());
            writer.synReply(true, pendingStream, List.of(new Header("grpc-status", "0")));
            writer.flush();
            pendingStream = 0;
        }

        @Override
        public void data(boolean last, int id, BufferedSource source, int length, int paddedLength) throws IOException {
            source.skip(length);
            if (last) {
                pendingStream = id;
            }
        }

        @Override
        public void headers(boolean out, boolean last, int id, int associated, List<Header> all, HeadersMode mode) {
            for (Header header : all) {
                if (header.name.equals(Header.TARGET_PATH)) {
                    path = header.value.utf8();
                }
            }
        }

        @Override
        public void settings(boolean clearPrevious, Settings settings) {
            try {
                writer.ackSettings(settings);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void rstStream(int id, ErrorCode error) {}

        @Override
        public void ackSettings() {}

        @Override
        public void ping(boolean reply, int payload1, int payload2) {}

        @Override
        public void goAway(int lastStream, ErrorCode error, ByteString debugData) {}

        @Override
        public void windowUpdate(int id, long increment) {}

        @Override
        public void priority(int id, int dependency, int weight, boolean exclusive) {}

        @Override
        public void pushPromise(int id, int promisedId, List<Header> headers) {}

        @Override
        public void alternateService(int id, String origin, ByteString protocol, String host, int port, long age) {}
    }
}
