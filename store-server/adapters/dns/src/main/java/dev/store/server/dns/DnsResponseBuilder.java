package dev.store.server.dns;

import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/**
 * Builds a DNS response, and accepts records as long as they fit. The codec would drop all records if there were one
 * too many, and some clients cannot use a response that has only the truncation flag.
 */
final class DnsResponseBuilder {
    private static final int HEADER_BYTES = 12;
    private static final int OPT_BYTES = 11;
    private static final int QUESTION_BYTES = 4;

    /** The overhead of a record: name pointer, type, class, TTL and length. */
    private static final int RECORD_OVERHEAD_BYTES = 12;

    private final Message message;
    private final @Nullable OPTRecord extension;
    private int bytesLeft;

    /**
     * Starts the response to a query.
     *
     * @param limit the maximum size of the response in bytes
     */
    DnsResponseBuilder(Message query, int limit) {
        message = new Message(query.getHeader().getID());
        message.getHeader().setFlag(Flags.QR);
        message.getHeader().setOpcode(query.getHeader().getOpcode());
        if (query.getHeader().getFlag(Flags.RD)) {
            message.getHeader().setFlag(Flags.RD);
        }
        Record question = query.getQuestion();
        int questionBytes = 0;
        if (question != null) {
            message.addRecord(question, Section.QUESTION);
            questionBytes = question.getName().length() + QUESTION_BYTES;
        }
        extension = query.getOPT();
        bytesLeft = limit - HEADER_BYTES - questionBytes - (extension == null ? 0 : OPT_BYTES);
    }

    /** Marks the response as authoritative. */
    DnsResponseBuilder authoritative() {
        message.getHeader().setFlag(Flags.AA);
        return this;
    }

    /** Finishes the response with a response code. */
    DnsResponseBuilder code(int code) {
        message.getHeader().setRcode(code & 0xf);
        if (extension != null) {
            message.addRecord(new OPTRecord(DnsResponder.SAFE_UDP_BYTES, code >> 4, 0), Section.ADDITIONAL);
        }
        return this;
    }

    int code() {
        return message.getRcode();
    }

    /** Adds a record whose name is already in the message, and returns whether there was room. */
    boolean addAnswer(Record record) {
        boolean fits = reserve(RECORD_OVERHEAD_BYTES + record.rdataToWireCanonical().length);
        if (fits) {
            message.addRecord(record, Section.ANSWER);
        } else {
            message.getHeader().setFlag(Flags.TC);
        }
        return fits;
    }

    /** Adds a record that saves the client another query, and returns whether there was room. */
    boolean addAdditional(Record record) {
        boolean fits =
                reserve(RECORD_OVERHEAD_BYTES + record.getName().length() + record.rdataToWireCanonical().length);
        if (fits) {
            message.addRecord(record, Section.ADDITIONAL);
        }
        return fits;
    }

    /** Adds a record to the authority section, which resolvers use for negative caching. */
    void addAuthority(Record record) {
        message.addRecord(record, Section.AUTHORITY);
    }

    private boolean reserve(int bytes) {
        if (bytes > bytesLeft) {
            return false;
        }
        bytesLeft -= bytes;
        return true;
    }

    boolean isEmpty() {
        return message.getHeader().getCount(Section.ANSWER) == 0;
    }

    /** The name in the question. */
    Name name() {
        return message.getQuestion().getName();
    }

    byte[] bytes() {
        return message.toWire();
    }

    /** An error response without records. */
    static DnsResponseBuilder error(Message query, int code) {
        return new DnsResponseBuilder(query, DnsResponder.PLAIN_UDP_BYTES).code(code);
    }

    /** A FORMERR response to a query of which only the header can be parsed. */
    static byte[] formatError(int id, int flags) {
        Message response = new Message(id);
        response.getHeader().setFlag(Flags.QR);
        response.getHeader().setOpcode(flags >> 3 & 0xf);
        response.getHeader().setRcode(Rcode.FORMERR);
        return response.toWire();
    }
}
