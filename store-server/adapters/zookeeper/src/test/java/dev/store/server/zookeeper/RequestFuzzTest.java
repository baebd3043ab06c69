package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.znode.ZnodeAcls;
import dev.store.raft.keyspace.znode.ZnodePermissions;
import dev.store.raft.v1.ZnodeIdentity;
import dev.store.server.testing.Fuzz;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetWatches2;
import org.junit.jupiter.api.Test;

/** Fuzzes the decoders. A frame is decoded into memory that is proportional to its size, or is rejected. */
class RequestFuzzTest {
    private static final List<ACL> ACL = new ArrayList<>(List.of(
            new ACL(1, new Id("ip", "10.0.0.0/8")),
            new ACL(2, new Id("ip", "::1")),
            new ACL(4, new Id("auth", "")),
            new ACL(8, new Id("x509", "CN=a,O=b")),
            new ACL(16, new Id("digest", "user:hash"))));

    private static final List<ZnodeIdentity> IDENTITIES = List.of(
            AclRequests.network("10.1.2.3"),
            ZnodeIdentity.newBuilder().setScheme("digest").setText("a:b").build());

    private static String body(Record... records) throws IOException {
        return new String(RawConnection.frame(records), StandardCharsets.ISO_8859_1).substring(Integer.BYTES);
    }

    private static String request(int op, Record body) throws IOException {
        return body(new RequestHeader(1, op), body);
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static List<String> samples() throws IOException {
        List<String> paths = List.of("/a", "/b/c");
        return List.of(
                request(ZooDefs.OpCode.createTTL, new CreateTTLRequest("/a", new byte[3], ACL, 6, 1_000)),
                request(ZooDefs.OpCode.getData, new GetDataRequest("/a", true)),
                request(ZooDefs.OpCode.auth, new AuthPacket(0, "digest", new byte[5])),
                request(ZooDefs.OpCode.setWatches2, new SetWatches2(7, paths, paths, paths, paths, paths)),
                request(
                        ZooDefs.OpCode.multiRead,
                        new MultiOperationRecord(List.of(Op.getData("/a"), Op.getChildren("/a")))),
                request(
                        ZooDefs.OpCode.multi,
                        new MultiOperationRecord(List.of(
                                Op.create("/a", null, ACL, CreateMode.EPHEMERAL),
                                Op.check("/a", 0),
                                Op.setData("/a", new byte[2], 0),
                                Op.delete("/a", 1)))));
    }

    private static void decode(String text) {
        try {
            Request request = RequestDecoder.decode(bytes(text));
            assertThat(request.memoryBytes()).isLessThan(100 + 30L * text.length());
            request.check(new ZnodePermissions(PermissionSet.ALL, "default"));
            if (request.body() instanceof Request.Write write) {
                AclRequests.resolve(write.txn(), IDENTITIES)
                        .getOpsList()
                        .forEach(op -> ZnodeAcls.granted(op.getAclList(), IDENTITIES));
            }
        } catch (DecoderException e) {
            assertThat(e).hasNoCause();
        }
    }

    @Test
    void aDamagedRequestIsDecodedOrRejected() throws IOException {
        Fuzz.damage(samples(), RequestFuzzTest::decode);
    }

    @Test
    void aRequestThatIsCutAnywhereIsRejected() throws IOException {
        for (String sample : samples()) {
            assertThat(RequestDecoder.decode(bytes(sample)).xid()).isEqualTo(1);
            for (int length = 0; length < sample.length(); length++) {
                String cut = sample.substring(0, length);
                assertThatThrownBy(() -> RequestDecoder.decode(bytes(cut))).isInstanceOf(DecoderException.class);
            }
        }
    }

    @Test
    void aRequestWithAnyByteReplacedIsDecodedOrRejected() throws IOException {
        for (String sample : samples()) {
            for (int at = 0; at < sample.length(); at++) {
                for (char value : new char[] {0, 1, '/', ':', '9', 0x7f, 0x80, 0xff}) {
                    decode(sample.substring(0, at) + value + sample.substring(at + 1));
                }
            }
        }
    }

    @Test
    void aDamagedStreamYieldsFramesOrIsRejected() throws IOException {
        String stream = new String(
                RawConnection.frame(new ConnectRequest(0, 1, 2, 3, new byte[16], false)), StandardCharsets.ISO_8859_1);
        Fuzz.damage(List.of(stream + stream, "ruok"), text -> {
            EmbeddedChannel channel =
                    new EmbeddedChannel(new FrameDecoder(new ConnectionMemory(1 << 20).open(() -> {})));
            try {
                channel.writeInbound(bytes(text));
                if (channel.inboundMessages().peek() instanceof ByteBuf frame) {
                    assertThat(Handshake.decode(frame).password().size()).isLessThan(text.length());
                }
            } catch (DecoderException e) {
                assertThat(e).hasNoCause();
            } finally {
                channel.finishAndReleaseAll();
            }
        });
    }
}
