package dev.store.compat.differential.dns;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Sends single queries to a DNS port on loopback. Unlike a resolver, it neither retries nor changes the transport. */
record DnsClient(int port) {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int EDNS_BYTES = 4_096;

    enum Transport {
        UDP,
        UDP_WITHOUT_EDNS,
        TCP
    }

    Message query(String name, int type, Transport transport) {
        try {
            Message query = Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN));
            if (transport == Transport.UDP) {
                query.addRecord(new OPTRecord(EDNS_BYTES, 0, 0), Section.ADDITIONAL);
            }
            return new Message(transport == Transport.TCP ? overTcp(query.toWire()) : overUdp(query.toWire()));
        } catch (IOException e) {
            throw new UncheckedIOException(name + " " + Type.string(type), e);
        }
    }

    private byte[] overUdp(byte[] query) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(InetAddress.getLoopbackAddress(), port);
            socket.send(new DatagramPacket(query, query.length));
            DatagramPacket response = new DatagramPacket(new byte[EDNS_BYTES], EDNS_BYTES);
            socket.receive(response);
            return Arrays.copyOf(response.getData(), response.getLength());
        }
    }

    private byte[] overTcp(byte[] query) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Short.BYTES + query.length)
                            .putShort((short) query.length)
                            .put(query)
                            .array());
            short length = ByteBuffer.wrap(socket.getInputStream().readNBytes(Short.BYTES))
                    .getShort();
            return socket.getInputStream().readNBytes(Short.toUnsignedInt(length));
        }
    }

    /** The code, the flags AA and TC, and the records of the answer and additional sections as sets. */
    static String print(Message response) {
        return Rcode.string(response.getRcode())
                + (response.getHeader().getFlag(Flags.AA) ? " aa" : "")
                + (response.getHeader().getFlag(Flags.TC) ? " tc" : "")
                + " answer " + print(response.getSection(Section.ANSWER))
                + " additional " + print(response.getSection(Section.ADDITIONAL));
    }

    private static List<String> print(List<Record> records) {
        return records.stream()
                .filter(record -> record.getType() != Type.OPT)
                .map(record -> record.toString().replaceAll("\\s+", " ").toLowerCase(Locale.ROOT))
                .distinct()
                .sorted()
                .toList();
    }

    /** Removes the records that Consul adds although the query did not ask for them; {@code differences.txt} lists both kinds. */
    static Message withoutExtras(Message response) {
        int type = response.getQuestion().getType();
        for (Record record : List.copyOf(response.getSection(Section.ANSWER))) {
            boolean address = record.getType() == Type.A || record.getType() == Type.AAAA;
            if (address && type != Type.ANY && type != record.getType()) {
                response.removeRecord(record, Section.ANSWER);
            }
        }
        for (Record record : List.copyOf(response.getSection(Section.ADDITIONAL))) {
            if (record.getType() == Type.TXT) {
                response.removeRecord(record, Section.ADDITIONAL);
            }
        }
        return response;
    }
}
