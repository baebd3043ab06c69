package dev.store.server.dns;

import dev.store.raft.Caller;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * The lookup of one name for a reply: the name in the question, or one that a CNAME or SRV record of the reply points to.
 *
 * @param local the address at which the question arrived
 * @param path the names that led to this lookup; the last one is its own
 * @param additional whether its records belong in the additional section
 */
record DnsQuery(
        Caller caller, InetAddress local, DnsResponseBuilder reply, List<Name> path, int type, boolean additional) {
    /** The limit on the length of a chain of CNAME records, as in Consul. */
    private static final int MAX_ALIASES = 3;

    DnsQuery(Caller caller, InetAddress local, DnsResponseBuilder reply, int type) {
        this(caller, local, reply, List.of(reply.name()), type, false);
    }

    Name name() {
        return path.get(path.size() - 1);
    }

    boolean wants(int recordType) {
        return type == recordType || type == Type.ANY;
    }

    /** Whether a record that points to this name is followed. Loops and long chains are not. */
    boolean mayFollow(Name target) {
        return path.size() <= MAX_ALIASES && !path.contains(target);
    }

    /** The lookup of the addresses of a CNAME or SRV target. */
    DnsQuery follow(Name target) {
        List<Name> longer = new ArrayList<>(path);
        longer.add(target);
        boolean service = type == Type.SRV;
        return new DnsQuery(caller, local, reply, longer, service ? Type.ANY : type, additional || service);
    }

    /** Adds a record of this name to the reply, and returns whether there was room. */
    boolean add(Record record) {
        return additional ? reply.addAdditional(record) : reply.addAnswer(record);
    }
}
